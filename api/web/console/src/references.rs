//! Shows an administrator what refers to an object before it is deleted.

use woad_identity::access::Permission;
use woad_identity::references::{GroupNameError, OnDelete, Reference, ReferenceTarget, ReferrerKind};
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::error::PageError;
use woad_ui::i18n::Lang;

/// The maximum number of referrers listed on a page.
const MAX_LISTED: usize = 20;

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
            ReferrerKind::Vo => "referrer-vo",
            ReferrerKind::Client => "referrer-client",
            ReferrerKind::Role => "referrer-role",
            ReferrerKind::RoleAssignment => "referrer-assignment",
        };
        lang.with(key, "name", reference.location().as_str())
    };
    let ellipsis = (references.len() > MAX_LISTED).then(|| "…".to_owned());
    references.iter().take(MAX_LISTED).map(format_reference).chain(ellipsis).collect::<Vec<_>>().join(", ")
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
            targets.iter().map(|target| reader.referrers(target)).collect::<Result<Vec<_>, _>>()
        });
        let (blocking, removed) =
            references.await?.into_iter().flatten().partition(|reference| reference.on_delete() == OnDelete::Restrict);
        let lang = request.lang();
        let describe_references = |key, references: Vec<Reference>| {
            (!references.is_empty()).then(|| lang.with(key, "list", format_referrers(lang, &references).as_str()))
        };
        Ok(Self {
            error: describe_references("referrers-reject", blocking),
            cascade: describe_references("referrers-cascade", removed),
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
