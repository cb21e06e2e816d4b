//! The commands with which a user gets an access token or a VOMS proxy, as far as they work in the realm.

use raft_store_core::{AbortError, Read as _, View};
use woad_identity::access::ReadAccess;
use woad_identity::protocols::voms::{self, FqanKind, SignerSlot};
use woad_identity::realms::realm::ClientRegistrationPolicy;
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::time_format::format_date;

/// The maximum number of roles and optional groups per VO for which a command is shown.
const MAX_EXAMPLES: usize = 2;

/// A task, with the alternative commands for it.
pub(super) struct CommandSnippet {
    /// The prefix of its element IDs.
    pub(super) id: String,
    pub(super) title: String,
    /// Whether the user first has to register a client.
    pub(super) needs_client: bool,
    /// The label and text of each tab.
    pub(super) tabs: Vec<(String, String)>,
}

/// Returns the commands for `oidc-agent`, if the agent or the user may register a client.
pub(super) fn token_snippet(request: &AuthenticatedRequest) -> Result<Option<CommandSnippet>, AbortError> {
    let (lang, realm) = (request.lang(), &request.page.call.realm);
    let needs_client = match realm.row.client_registration_policy()? {
        ClientRegistrationPolicy::Disabled => return Ok(None),
        ClientRegistrationPolicy::Users => true,
        ClientRegistrationPolicy::Anyone => false,
    };
    let client = if needs_client { " \\\n  --pub --client-id=CLIENT_ID" } else { "" };
    let (account, issuer) = (&realm.key, &realm.row.issuer);
    let setup = format!(
        "oidc-gen {account} --flow=device{client} \\\n  --issuer={issuer} \\\n  --scope='openid profile offline_access'\n\
         oidc-token {account}"
    );
    let refresh = format!("export BEARER_TOKEN=$(oidc-token {account})");
    let tabs = vec![(lang.text("home-token-first"), setup), (lang.text("home-token-later"), refresh)];
    Ok(Some(CommandSnippet { id: "token".to_owned(), title: lang.text("home-token"), needs_client, tabs }))
}

/// Returns the commands for each VO that has a signer and that the user is a member of.
pub(super) fn proxy_snippets(
    request: &AuthenticatedRequest,
    view: &View<'_>,
    reader: ReadAccess<'_, View<'_>>,
) -> Result<Vec<CommandSnippet>, AbortError> {
    let lang = request.lang();
    let mut snippets = Vec::new();
    for vo in voms::list(view)? {
        let groups = reader.user_fqans(&vo, request.user_id())?;
        if groups.is_empty() || voms::get_signer(view, &vo, SignerSlot::Current)?.is_none() {
            continue;
        }
        let name = vo.key.1.to_string();
        let command = format!("voms-proxy-init -voms {name}");
        let mut tabs = vec![(lang.text("groups-badge-member"), command.clone())];
        let fqans = groups.into_iter().filter_map(|group| group.fqan.ok());
        for (fqan, _) in fqans.filter(|(_, kind)| *kind != FqanKind::Compulsory).take(MAX_EXAMPLES) {
            let label = fqan.to_string().rsplit(['/', '=']).next().unwrap_or_default().to_owned();
            tabs.push((label, format!("{command}:{fqan}")));
        }
        snippets.push(CommandSnippet {
            id: format!("proxy-{name}"),
            title: lang.with("home-proxy", "vo", name),
            needs_client: false,
            tabs,
        });
    }
    Ok(snippets)
}

/// Returns whether the user has a certificate from which to create a proxy, and the sentence that says so.
pub(super) fn certificate_status(request: &AuthenticatedRequest, view: &View<'_>) -> (bool, String) {
    let lang = request.lang();
    // The expiry of a certificate that was linked by its name is unknown.
    let certificates = request.session.user().row.certificates.iter();
    match certificates.map(|certificate| certificate.not_after().unwrap_or(u64::MAX)).max() {
        None => (false, lang.text("home-certificate-missing")),
        Some(u64::MAX) => (true, lang.text("home-certificate-linked")),
        Some(expiry) if expiry < view.now().seconds() => (false, lang.text("home-certificate-expired")),
        Some(expiry) => {
            (true, lang.with("home-certificate-valid", "day", format_date(lang, expiry.saturating_mul(1000)).text))
        }
    }
}
