//! Describes scopes in plain language for the user who grants them.

use askama::filters::Safe;
use raft_store_core::{Abort, Read};
use woad_identity::scope::single_claim;
use woad_identity::{RealmId, realm_scope};

use crate::html::{around, escaped, fill, isolated};
use crate::text::Lang;

/// One line of the consent page.
pub struct ScopeLine {
    /// The description of what the scope permits.
    pub words: Safe<String>,
    /// The scope itself.
    pub scope: String,
}

/// How a scope is described: the message key, and the part of the scope that the message mentions.
enum Words<'a> {
    Plain(&'static str),
    Path(&'static str, &'a str),
    Name(&'static str, &'a str),
    /// A single claim that the client learns, with the key of the message that names it.
    Thing(&'static str),
}

/// The message for a scope that discloses a single claim.
const SEE_THING: &str = "scope-thing";

/// Returns the key of the message that names a claim's content, as a continuation of "It learns your …".
#[must_use]
pub fn thing(claim: &str) -> &'static str {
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
const READING: [&str; 21] = [
    SEE_THING,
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

/// The realm's custom scopes that have a description. Each entry has the name, whether a path follows, and the
/// description.
#[derive(Default)]
pub struct OwnWords(pub Vec<(String, bool, String)>);

impl OwnWords {
    /// Loads a realm's custom scope descriptions.
    ///
    /// # Errors
    /// When the store is unavailable.
    pub fn of(read: &impl Read, realm: &RealmId) -> Result<Self, Abort> {
        let own = realm_scope::list(read, realm)?.into_iter().map(|scope| scope.row);
        let described = own.filter(|scope| !scope.description.is_empty());
        Ok(Self(described.map(|scope| (scope.value, scope.path, scope.description)).collect()))
    }

    /// Returns whether the scope has a custom description.
    #[must_use]
    pub fn describes(&self, scope: &str) -> bool {
        self.words(scope).is_some()
    }

    /// Renders the scope's custom description, which exists in only one language.
    fn words(&self, scope: &str) -> Option<Safe<String>> {
        let (name, path) = scope.split_once(":/").map_or((scope, None), |(name, path)| (name, Some(path)));
        let own = self.0.iter().find(
            |(value, has_path, _)| {
                if *has_path { path.is_some() && value == name } else { value == scope }
            },
        );
        let (_, has_path, description) = own?;
        let below = path.filter(|path| *has_path && !path.is_empty()).map(|path| format!(" (/{path})"));
        let text = escaped(&format!("{description}{}", below.unwrap_or_default()));
        Some(Safe(format!("<bdi dir=\"auto\">{text}</bdi>")))
    }
}

/// Describes a scope. A scope without a description is shown by its name.
#[must_use]
pub fn line(lang: Lang, own: &OwnWords, scope: &str) -> ScopeLine {
    if let Some(words) = own.words(scope) {
        return ScopeLine { words, scope: scope.to_owned() };
    }
    let words = match words(scope) {
        Words::Plain(key) => Safe(escaped(&lang.text(key))),
        Words::Path(key, path) => fill(lang, key, &[("path", folder(lang, path))]),
        Words::Name(key, name) => around(lang, key, "name", name),
        Words::Thing(thing) => Safe(escaped(&lang.with(SEE_THING, "thing", lang.text(thing)))),
    };
    ScopeLine { words, scope: scope.to_owned() }
}

/// Renders the path of a scope as HTML.
#[must_use]
pub fn folder(lang: Lang, path: &str) -> String {
    if path == "/" { escaped(&lang.text("scope-storage-all")) } else { isolated(path) }
}

/// Returns whether a scope only discloses information. Unknown scopes are assumed to allow changes.
#[must_use]
pub fn only_reads(scope: &str) -> bool {
    match words(scope) {
        Words::Plain(key) | Words::Path(key, _) | Words::Name(key, _) => READING.contains(&key),
        Words::Thing(_) => READING.contains(&SEE_THING),
    }
}

fn words(scope: &str) -> Words<'_> {
    if let Some((name, path)) = scope.split_once(":/") {
        let start = name.len() + 1;
        let path_with_slash = scope.get(start..).unwrap_or(path);
        return match name {
            "storage.read" => Words::Path("scope-storage-read", path_with_slash),
            "storage.create" => Words::Path("scope-storage-create", path_with_slash),
            "storage.modify" => Words::Path("scope-storage-modify", path_with_slash),
            "storage.stage" => Words::Path("scope-storage-stage", path_with_slash),
            "storage.poll" => Words::Path("scope-storage-poll", path_with_slash),
            "wlcg.groups" => Words::Path("scope-group", path_with_slash),
            "wlcg.capabilityset" => Words::Path("scope-capability-set", path_with_slash),
            _ => Words::Name("scope-unknown", scope),
        };
    }
    if let Some((claim, _)) = single_claim(scope) {
        return Words::Thing(thing(claim));
    }
    Words::Plain(match scope {
        "openid" => "scope-openid",
        "profile" => "scope-profile",
        "email" => "scope-email",
        "address" => "scope-address",
        "phone" => "scope-phone",
        "offline_access" => "scope-offline-access",
        "eduperson_scoped_affiliation" => "scope-affiliation",
        "eduperson_entitlement" | "entitlements" => "scope-entitlements",
        "eduperson_assurance" => "scope-assurance",
        "ssh-keys" => "scope-ssh-keys",
        "wlcg.groups" => "scope-groups",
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
        "iam:admin.clients" => "scope-admin-clients",
        "iam:self.write" => "scope-self-write",
        "iam" | "wlcg" | "aarc" | "kc" => return Words::Name("scope-profile-choice", scope),
        _ => return Words::Name("scope-unknown", scope),
    })
}

#[cfg(test)]
mod tests {
    use woad_identity::scope::system::SYSTEM_SCOPES;

    use super::*;

    fn said(scope: &str) -> String {
        line(Lang::En, &OwnWords::default(), scope).words.0
    }

    #[test]
    fn scopes_are_said_in_words() {
        let bdi = |text: &str| format!("<bdi dir=\"auto\">{text}</bdi>");
        let table = [
            ("openid", "know who you are here".to_owned()),
            ("storage.read:/", "read data in any folder".to_owned()),
            ("storage.read:/data", format!("read data in {}", bdi("/data"))),
            ("storage.modify:/a:/b", format!("change and delete data in {}", bdi("/a:/b"))),
            ("wlcg.groups:/cms/prod", format!("show that you belong to the group {}", bdi("/cms/prod"))),
            ("wlcg", format!("receive its tokens in the form “{}”", bdi("wlcg"))),
            ("claim:picture", "see your picture".to_owned()),
            ("x<y>", format!("use the permission {}", bdi("x&#60;y&#62;"))),
            ("fts:/x", format!("use the permission {}", bdi("fts:/x"))),
        ];
        for (scope, words) in table {
            assert_eq!(said(scope), words);
        }
    }

    #[test]
    fn a_realms_own_scopes_are_said_in_its_words() {
        let own = OwnWords(vec![
            ("beam".into(), false, "move the <beam>".into()),
            ("jobs".into(), true, "see jobs".into()),
            ("profile".into(), false, "know your badge".into()),
        ]);
        for (scope, words) in [
            ("beam", "<bdi dir=\"auto\">move the &#60;beam&#62;</bdi>"),
            ("jobs:/", "<bdi dir=\"auto\">see jobs</bdi>"),
            ("jobs:/a/b", "<bdi dir=\"auto\">see jobs (/a/b)</bdi>"),
            ("profile", "<bdi dir=\"auto\">know your badge</bdi>"),
        ] {
            assert_eq!(line(Lang::En, &own, scope).words.0, words);
        }
    }

    #[test]
    fn scopes_that_let_an_application_act_are_told_apart() {
        for reads in
            ["openid", "offline_access", "storage.read:/", "wlcg", "wlcg.groups:/cms", "compute.read", "scim:read"]
        {
            assert!(only_reads(reads), "{reads}");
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
            assert!(!only_reads(acts), "{acts}");
        }
    }

    #[test]
    fn every_system_scope_has_words() {
        for scope in SYSTEM_SCOPES {
            assert!(!matches!(words(scope.value), Words::Name("scope-unknown", _)), "{}", scope.value);
        }
    }
}
