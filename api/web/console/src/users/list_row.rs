//! One row of the user list.

use raft_store_core::{AbortError, StoredRecord, View};
use woad_enrolment::group_request::display_name;
use woad_identity::access::{Permission, ReadAccess};
use woad_identity::text::to_single_line;
use woad_identity::users::user::{UserStatus, Users};
use woad_identity::{RecordKey as _, UserId};
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::i18n::Lang;
use woad_ui::time_format;

use super::bulk::{self, BulkActionKind};
use super::detail::is_allowed;
use super::role_labels;
use super::status::{SignInVerdict, StatusBadge, describe_method};

/// Longer names are truncated, to bound the size of the page.
const MAX_NAME_CHARS: usize = 64;

pub(super) struct UserRow {
    pub(super) id: UserId,
    pub(super) name: String,
    pub(super) user_name: String,
    /// `None` if the caller sees only names.
    pub(super) details: Option<UserRowDetails>,
    /// The name and label of each action in the row's menu.
    pub(super) menu: Vec<(&'static str, String)>,
    is_active: bool,
}

pub(super) struct UserRowDetails {
    pub(super) email: String,
    pub(super) roles: Vec<String>,
    pub(super) status: StatusBadge,
    /// The leaf name of one of the user's groups, and the number of their other groups.
    pub(super) groups: Option<(String, usize)>,
    /// The icon and name of the user's first sign-in method.
    pub(super) method: Option<(&'static str, String)>,
    pub(super) last_sign_in: String,
}

impl UserRow {
    pub(super) fn new(user: &StoredRecord<Users>, details: Option<UserRowDetails>) -> Self {
        let name = to_single_line(&display_name(&user.row), MAX_NAME_CHARS);
        let is_active = user.row.status().is_ok_and(|status| status == UserStatus::Active);
        Self { id: user.id(), name, user_name: user.row.user_name.clone(), details, menu: Vec::new(), is_active }
    }

    /// Fills the menu with those of the list's actions that the caller may apply to this user.
    pub(super) fn fill_menu(
        &mut self,
        request: &AuthenticatedRequest,
        view: &View<'_>,
        actions: &[BulkActionKind],
    ) -> Result<(), AbortError> {
        let id = self.id;
        let may = |permission| is_allowed(request, view, permission);
        self.menu.clear();
        for &kind in actions {
            let is_offered = match kind {
                BulkActionKind::AddToGroup | BulkActionKind::RemoveFromGroup => true,
                BulkActionKind::SetExpiry => may(Permission::SetExpiry(id))?,
                BulkActionKind::Suspend => {
                    self.is_active && id != request.user_id() && may(Permission::UpdateUser(id))?
                }
                BulkActionKind::Resume => !self.is_active && may(Permission::UpdateUser(id))?,
            };
            self.menu.extend(is_offered.then(|| (kind.name(), request.lang().text(bulk::label_key(kind)))));
        }
        Ok(())
    }
}

impl UserRowDetails {
    pub(super) fn read(
        lang: Lang,
        reader: ReadAccess<'_, View<'_>>,
        user: &StoredRecord<Users>,
        now_ms: u64,
    ) -> Result<Self, AbortError> {
        let status = reader.sign_in_status(user)?;
        let mut groups = reader.user_groups(user.id())?;
        let last_group = groups.pop().map(|group| group.full_name.rsplit('/').next().unwrap_or_default().to_owned());
        let last_sign_in = reader
            .last_login(user.id())?
            .map_or_else(|| lang.text("users-never"), |time| time_format::format_age(lang, now_ms, time.0).text);
        Ok(Self {
            email: user.row.primary_email().map_or_default(|email| email.value.clone()),
            roles: role_labels::realm_role_labels(lang, &reader.user_roles(user)?),
            status: SignInVerdict::from_status(&status).to_badge(lang, &user.row, now_ms),
            groups: last_group.map(|name| (name, groups.len())),
            method: status.methods.first().map(|method| describe_method(lang, *method)),
            last_sign_in,
        })
    }
}
