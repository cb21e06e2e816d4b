//! Describes scopes in plain language for the user who grants them.

use askama::filters::Safe;
use raft_store_core::{AbortError, Read};
use woad_identity::RealmId;
use woad_identity::tokens::realm_scope;
use woad_identity::tokens::scope::parse_single_claim;

use crate::html::{escape_text, isolate, message_with_html, message_with_text};
use crate::i18n::Lang;

/// One line of the consent page.
pub struct ScopeLine {
    /// The description of what the scope permits.
    pub text: Safe<String>,
    /// The scope itself.
    pub scope: String,
}

/// How a scope is described: the message key, and the part of the scope that the message mentions.
enum ScopeMessage<'a> {
    Plain(&'static str),
    Path(&'static str, &'a str),
    Name(&'static str, &'a str),
    /// A single claim that the client learns, with the key of the message that names it.
    Claim(&'static str),
}

/// The message for a scope that discloses a single claim.
const CLAIM_MESSAGE: &str = "scope-thing";

/// Returns the key of the message that names a claim's content, as a continuation of "It can see your …".
#[must_use]
pub fn claim_message_key(claim: &str) -> &'static str {
    match claim {
        "preferred_username" => "learns-user-name",
        "profile" | "website" => "learns-web-page",
        "picture" => "learns-picture",
        "gender" => "learns-gender",
        "birthdate" => "learns-birthdate",
        "zoneinfo" => "learns-time-zone",
        "locale" => "learns-language",
        "updated_at" => "learns-profile",
        "organisation_name" => "learns-affiliation",
        "groups" => "learns-groups",
        "email" | "email_verified" => "learns-email",
        "phone_number" | "phone_number_verified" => "learns-phone",
        _ => "learns-name",
    }
}

/// The messages of scopes that only disclose information, and do not let a client change or start anything.
const READ_ONLY_MESSAGES: [&str; 21] = [
    CLAIM_MESSAGE,
    "scope-openid",
    "scope-profile",
    "scope-email",
    "scope-address",
    "scope-phone",
    "scope-offline-access",
    "scope-affiliation",
    "scope-entitlements",
    "scope-assurance",
    "scope-ssh-keys",
    "scope-groups",
    "scope-group",
    "scope-storage-read",
    "scope-storage-poll",
    "scope-compute-read",
    "scope-scim-read",
    "scope-voms-read",
    "scope-registration-read",
    "scope-admin-read",
    // This scope only selects the token format.
    "scope-profile-choice",
];

/// A custom scope and its description.
pub(crate) struct CustomScope {
    pub(crate) name: String,
    /// Whether a path follows the name.
    pub(crate) has_path: bool,
    pub(crate) description: String,
}

/// The realm's custom scopes that have a description.
#[derive(Default)]
pub struct CustomScopeDescriptions(pub(crate) Vec<CustomScope>);

impl CustomScopeDescriptions {
    /// Loads a realm's custom scope descriptions.
    ///
    /// # Errors
    /// When the store is unavailable.
    pub fn load(read: &dyn Read, realm: &RealmId) -> Result<Self, AbortError> {
        let custom = realm_scope::list(read, realm)?.into_iter().map(|scope| scope.row);
        let described = custom.filter(|scope| !scope.description.is_empty());
        let scopes = described.map(|scope| CustomScope {
            name: scope.value,
            has_path: scope.path,
            description: scope.description,
        });
        Ok(Self(scopes.collect()))
    }

    /// Returns whether the scope has a custom description.
    #[must_use]
    pub fn has_description(&self, scope: &str) -> bool {
        self.render(scope).is_some()
    }

    /// Renders the scope's custom description, which exists in only one language.
    fn render(&self, scope: &str) -> Option<Safe<String>> {
        let (name, path) = scope.split_once(":/").map_or((scope, None), |(name, path)| (name, Some(path)));
        let custom = self
            .0
            .iter()
            .find(|custom| if custom.has_path { path.is_some() && custom.name == name } else { custom.name == scope });
        let CustomScope { has_path, description, .. } = custom?;
        let path_suffix = path.filter(|path| *has_path && !path.is_empty()).map(|path| format!(" (/{path})"));
        let text = escape_text(&format!("{description}{}", path_suffix.unwrap_or_default()));
        Some(Safe(format!("<bdi dir=\"auto\">{text}</bdi>")))
    }
}

/// Describes a scope. A scope without a description is shown by its name.
#[must_use]
pub fn describe(lang: Lang, custom: &CustomScopeDescriptions, scope: &str) -> ScopeLine {
    if let Some(html) = custom.render(scope) {
        return ScopeLine { text: html, scope: scope.to_owned() };
    }
    let html = match find_message(scope) {
        ScopeMessage::Plain(key) => Safe(escape_text(&lang.text(key))),
        ScopeMessage::Path(key, path) => message_with_html(lang, key, &[("path", render_path(lang, path))]),
        ScopeMessage::Name(key, name) => message_with_text(lang, key, "name", name),
        ScopeMessage::Claim(claim_key) => Safe(escape_text(&lang.with(CLAIM_MESSAGE, "thing", lang.text(claim_key)))),
    };
    ScopeLine { text: html, scope: scope.to_owned() }
}

/// Renders the path of a scope as HTML.
#[must_use]
pub fn render_path(lang: Lang, path: &str) -> String {
    if path == "/" { escape_text(&lang.text("scope-storage-all")) } else { isolate(path) }
}

/// Returns whether a scope only discloses information. Unknown scopes are assumed to allow changes.
#[must_use]
pub fn is_read_only(scope: &str) -> bool {
    match find_message(scope) {
        ScopeMessage::Plain(key) | ScopeMessage::Path(key, _) | ScopeMessage::Name(key, _) => {
            READ_ONLY_MESSAGES.contains(&key)
        }
        ScopeMessage::Claim(_) => READ_ONLY_MESSAGES.contains(&CLAIM_MESSAGE),
    }
}

fn find_message(scope: &str) -> ScopeMessage<'_> {
    if let Some((name, path)) = scope.split_once(":/") {
        let start = name.len() + 1;
        let path_with_slash = scope.get(start..).unwrap_or(path);
        return match name {
            "storage.read" => ScopeMessage::Path("scope-storage-read", path_with_slash),
            "storage.create" => ScopeMessage::Path("scope-storage-create", path_with_slash),
            "storage.modify" => ScopeMessage::Path("scope-storage-modify", path_with_slash),
            "storage.stage" => ScopeMessage::Path("scope-storage-stage", path_with_slash),
            "storage.poll" => ScopeMessage::Path("scope-storage-poll", path_with_slash),
            "wlcg.groups" => ScopeMessage::Path("scope-group", path_with_slash),
            "wlcg.capabilityset" => ScopeMessage::Path("scope-capability-set", path_with_slash),
            _ => ScopeMessage::Name("scope-unknown", scope),
        };
    }
    if let Some((claim, _)) = parse_single_claim(scope) {
        return ScopeMessage::Claim(claim_message_key(claim));
    }
    ScopeMessage::Plain(match scope {
        "openid" => "scope-openid",
        "profile" => "scope-profile",
        "email" => "scope-email",
        "address" => "scope-address",
        "phone" => "scope-phone",
        "offline_access" => "scope-offline-access",
        "eduperson_scoped_affiliation" | "schac_home_organization" => "scope-affiliation",
        "eduperson_entitlement" | "entitlements" => "scope-entitlements",
        "eduperson_assurance" => "scope-assurance",
        "ssh-keys" => "scope-ssh-keys",
        "groups" | "wlcg.groups" => "scope-groups",
        "compute.read" => "scope-compute-read",
        "compute.create" => "scope-compute-create",
        "compute.modify" => "scope-compute-modify",
        "compute.cancel" => "scope-compute-cancel",
        "scim" | "scim:write" => "scope-scim-write",
        "scim:read" => "scope-scim-read",
        "voms:read" => "scope-voms-read",
        "registration" | "registration:write" => "scope-registration-write",
        "registration:read" => "scope-registration-read",
        "proxy:generate" => "scope-proxy",
        "iam:admin.read" => "scope-admin-read",
        "iam:admin.write" => "scope-admin-write",
        "iam:admin.cli" => "scope-admin-cli",
        "iam:admin.clients" => "scope-admin-clients",
        "iam:self.write" => "scope-self-write",
        "iam" | "wlcg" | "aarc" | "kc" => return ScopeMessage::Name("scope-profile-choice", scope),
        _ => return ScopeMessage::Name("scope-unknown", scope),
    })
}

#[cfg(test)]
mod tests {
    use woad_identity::tokens::scope::system::SYSTEM_SCOPES;

    use super::*;

    fn describe_in_english(scope: &str) -> String {
        describe(Lang::En, &CustomScopeDescriptions::default(), scope).text.0
    }

    #[test]
    fn scopes_are_described_in_plain_language() {
        let bdi = |text: &str| format!("<bdi dir=\"auto\">{text}</bdi>");
        let table = [
            ("openid", "identify your account".to_owned()),
            ("storage.read:/", "read data in any folder".to_owned()),
            ("storage.read:/data", format!("read data in {}", bdi("/data"))),
            ("storage.modify:/a:/b", format!("change and delete data in {}", bdi("/a:/b"))),
            ("wlcg.groups:/cms/prod", format!("show that you belong to the group {}", bdi("/cms/prod"))),
            ("wlcg", format!("receive its tokens in the form “{}”", bdi("wlcg"))),
            ("claim:picture", "see your picture".to_owned()),
            ("x<y>", format!("use the permission {}", bdi("x&#60;y&#62;"))),
            ("fts:/x", format!("use the permission {}", bdi("fts:/x"))),
        ];
        for (scope, html) in table {
            assert_eq!(describe_in_english(scope), html);
        }
    }

    #[test]
    fn custom_scopes_use_the_realms_descriptions() {
        let custom = CustomScopeDescriptions(vec![
            CustomScope { name: "beam".into(), has_path: false, description: "move the <beam>".into() },
            CustomScope { name: "jobs".into(), has_path: true, description: "see jobs".into() },
            CustomScope { name: "profile".into(), has_path: false, description: "know your badge".into() },
        ]);
        for (scope, html) in [
            ("beam", "<bdi dir=\"auto\">move the &#60;beam&#62;</bdi>"),
            ("jobs:/", "<bdi dir=\"auto\">see jobs</bdi>"),
            ("jobs:/a/b", "<bdi dir=\"auto\">see jobs (/a/b)</bdi>"),
            ("profile", "<bdi dir=\"auto\">know your badge</bdi>"),
        ] {
            assert_eq!(describe(Lang::En, &custom, scope).text.0, html);
        }
    }

    #[test]
    fn write_scopes_are_distinguished_from_read_only_scopes() {
        for reads in
            ["openid", "offline_access", "storage.read:/", "wlcg", "wlcg.groups:/cms", "compute.read", "scim:read"]
        {
            assert!(is_read_only(reads), "{reads}");
        }
        for acts in [
            "compute.create",
            "compute.cancel",
            "storage.create:/a",
            "storage.stage:/",
            "proxy:generate",
            "x",
            "fts:/x",
        ] {
            assert!(!is_read_only(acts), "{acts}");
        }
    }

    #[test]
    fn every_system_scope_has_a_description() {
        for scope in SYSTEM_SCOPES {
            assert!(!matches!(find_message(scope.value), ScopeMessage::Name("scope-unknown", _)), "{}", scope.value);
        }
    }
}
