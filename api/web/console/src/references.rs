//! Shows an administrator what refers to an object before it is deleted.

use raft_store_core::{AbortError, View};
use woad_authorization::role::RoleName;
use woad_identity::access::Permission;
use woad_identity::references::{GroupNameError, OnDelete, Reference, ReferenceTarget, ReferrerKind};
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::error::PageError;
use woad_ui::i18n::Lang;

use crate::picker;

/// The maximum number of referrers listed on a page.
pub(crate) const MAX_LISTED: usize = 20;

fn format_referrers(lang: Lang, references: &[Reference]) -> String {
    let format_reference = |reference: &Reference| {
        let key = match reference.kind {
            ReferrerKind::RealmSetting => "referrer-setting",
            ReferrerKind::IdentitySource => "referrer-source",
            ReferrerKind::PermittingScopePolicy | ReferrerKind::DenyingScopePolicy => "referrer-scope-policy",
            ReferrerKind::ExchangePolicy => "referrer-exchange-policy",
            ReferrerKind::CedarPolicies => "referrer-cedar",
            ReferrerKind::Subscription => "referrer-subscription",
            ReferrerKind::Organisation => "referrer-organisation",
            ReferrerKind::CustomClaim => "referrer-custom-claim",
            ReferrerKind::SignInRule => "referrer-sign-in-rule",
            ReferrerKind::Hook => "referrer-hook",
            ReferrerKind::Vo => "referrer-vo",
            ReferrerKind::Client => "referrer-client",
            ReferrerKind::Role => "referrer-role",
            ReferrerKind::RoleAssignment => "referrer-assignment",
        };
        lang.with(key, "name", reference.location().as_str())
    };
    join_first(references.iter().take(MAX_LISTED + 1).map(format_reference).collect())
}

/// Joins the first items of a list, with an ellipsis if there are more.
pub(crate) fn join_first(items: Vec<String>) -> String {
    let ellipsis = (items.len() > MAX_LISTED).then(|| "…".to_owned());
    items.into_iter().take(MAX_LISTED).chain(ellipsis).collect::<Vec<_>>().join(", ")
}

/// Returns the name to show for a referrer that is identified by a client ID.
fn find_display_name(
    request: &AuthenticatedRequest,
    view: &View<'_>,
    reference: &Reference,
) -> Result<Option<String>, AbortError> {
    match reference.kind {
        ReferrerKind::Client | ReferrerKind::CedarPolicies => picker::find_client_name(request, view, &reference.name),
        ReferrerKind::Role | ReferrerKind::RoleAssignment => {
            RoleName::parse(&reference.name).ok().map(|role| picker::role_label(request, view, &role)).transpose()
        }
        _ => Ok(None),
    }
}

/// The sentences about the referrers of objects that are to be deleted.
pub(crate) struct DeletionNotice {
    /// The reason the objects cannot be deleted.
    pub(crate) error: Option<String>,
    /// The references that are removed with them.
    pub(crate) cascade: Option<String>,
}

impl DeletionNotice {
    /// Reads the referrers on behalf of a caller with this permission.
    pub(crate) async fn read(
        request: &AuthenticatedRequest,
        permission: Permission,
        targets: &[ReferenceTarget],
    ) -> Result<Self, PageError> {
        let references = request.read(|view| {
            let reader = request.authorize_read(view, permission)?;
            let mut references = Vec::new();
            for target in targets {
                references.extend(reader.referrers(target)?);
            }
            references.retain(|reference| reference.on_delete() != OnDelete::Keep);
            for reference in &mut references {
                if let Some(name) = find_display_name(request, view, reference)? {
                    reference.name = name;
                }
            }
            Ok(references)
        });
        let (blocking, removed) =
            references.await?.into_iter().partition(|reference| reference.on_delete() == OnDelete::Restrict);
        let lang = request.lang();
        let describe_references = |key, references: Vec<Reference>| {
            (!references.is_empty()).then(|| lang.with(key, "list", format_referrers(lang, &references).as_str()))
        };
        // A Cedar policy that names a deleted user remains, and no longer matches.
        let cascade_key =
            if matches!(targets, [ReferenceTarget::User(_)]) { "referrers-kept" } else { "referrers-cascade" };
        Ok(Self {
            error: describe_references("referrers-reject", blocking),
            cascade: describe_references(cascade_key, removed),
        })
    }
}

/// Returns the message key for a name that a group cannot be given or cannot give up.
pub(crate) const fn name_error_key(error: &GroupNameError) -> &'static str {
    match error {
        GroupNameError::Locked(_) => "group-name-locked",
        GroupNameError::NotMigrated(_) => "group-name-not-migrated",
        GroupNameError::Reserved => "group-name-reserved",
        GroupNameError::NamedByPolicy => "group-name-in-policy",
        GroupNameError::SameAsId => "group-name-is-id",
    }
}
