//! The owners of a client, as its Settings tab shows them.

use raft_store_core::{AbortError, StoredRecord, View};
use woad_enrolment::group_request::display_name;
use woad_identity::access::Permission;
use woad_identity::clients::client::Clients;
use woad_identity::clients::client::registration::MAX_OWNERS;
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::input::FormInput;
use woad_ui::picker::PickerKind;

use crate::panel::{field_value, required_input};

/// The form field with the new owner's username or email address.
pub(super) const USER: &str = "person";

pub(super) struct OwnerList {
    pub(super) rows: Vec<OwnerRow>,
    /// The field for a new owner, if the caller can add one.
    pub(super) picker: Option<FormInput>,
}

pub(super) struct OwnerRow {
    pub(super) id: String,
    pub(super) name: String,
    /// The URL of the owner's page, if the caller may read users.
    pub(super) href: Option<String>,
    /// Whether the owner's status keeps the client from getting the scopes that its owners chose.
    pub(super) blocks_scopes: bool,
}

impl OwnerList {
    pub(super) fn load(
        request: &AuthenticatedRequest,
        view: &View<'_>,
        client: &StoredRecord<Clients>,
        can_manage: bool,
    ) -> Result<Self, AbortError> {
        let reader = request.authorize_read(view, Permission::ReadClients)?;
        let can_read_users = request.has_permission(view, Permission::ReadUsers)?;
        let blocked = reader.blocked_owners(client)?;
        let mut rows = Vec::new();
        for id in reader.owners(&client.key.1)? {
            let user = reader.user(id)?;
            rows.push(OwnerRow {
                id: id.to_string(),
                href: (can_read_users && user.is_some()).then(|| format!("/people/{id}")),
                name: user.map_or_else(|| id.to_string(), |user| display_name(&user.row)),
                blocks_scopes: blocked.contains(&id),
            });
        }
        let mut input =
            required_input(request.lang(), USER, ["client-page-page-add-owner", ""], field_value(request, USER));
        if request.has_permission(view, Permission::SearchUsers)? {
            input = input.into_picker(PickerKind::User);
        } else {
            input.hint = request.lang().text("clients-owner-hint");
        }
        Ok(Self { picker: (can_manage && rows.len() < MAX_OWNERS).then_some(input), rows })
    }
}
