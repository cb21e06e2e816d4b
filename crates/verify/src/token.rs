//! A validated access token and the access that it grants.

use serde_json::{Map, Value};

use crate::resource_path::ResourcePath;

/// A validated access token, with methods to check its scopes, paths, groups and roles.
#[derive(Clone, Debug)]
pub struct Token(pub(crate) Map<String, Value>);

/// Returns the strings of a value that is a string or a list.
fn to_strings(value: Option<&Value>) -> impl Iterator<Item = &str> {
    let values = value.map_or(&[][..], |value| value.as_array().map_or(std::slice::from_ref(value), Vec::as_slice));
    values.iter().filter_map(Value::as_str)
}

impl Token {
    /// Returns all claims.
    #[must_use]
    pub const fn claims(&self) -> &Map<String, Value> {
        &self.0
    }

    pub(crate) fn string_claim(&self, claim: &str) -> &str {
        self.0.get(claim).and_then(Value::as_str).unwrap_or_default()
    }

    /// Returns the values of a claim that is a string or a list of strings.
    pub(crate) fn string_claims(&self, claim: &str) -> impl Iterator<Item = &str> {
        to_strings(self.0.get(claim))
    }

    /// Returns the issuer. Subjects, groups, roles and paths are meaningful only within their issuer.
    #[must_use]
    pub fn issuer(&self) -> &str {
        self.string_claim("iss")
    }

    /// Returns the ID of the token's user or client.
    #[must_use]
    pub fn subject(&self) -> &str {
        self.string_claim("sub")
    }

    /// Returns whether the token has exactly this scope.
    #[must_use]
    pub fn has_scope(&self, scope: &str) -> bool {
        self.string_claim("scope").split_whitespace().any(|granted| granted == scope)
    }

    /// Returns the paths for which the token has this scope, or a scope that implies it (WLCG profile §2.2.1).
    fn granted_paths(&self, scope: &str) -> impl Iterator<Item = ResourcePath> {
        let wider_scope = match scope {
            "storage.create" => Some("storage.modify"),
            "storage.poll" => Some("storage.stage"),
            _ => None,
        };
        self.string_claim("scope").split_whitespace().filter_map(move |granted| {
            let rest = granted.strip_prefix(scope).or_else(|| granted.strip_prefix(wider_scope?))?;
            ResourcePath::parse(rest.strip_prefix(':')?)
        })
    }

    /// Returns whether the token has a scope such as `storage.read` for this path or for one of its parent directories.
    /// `storage.modify` implies `storage.create`, and `storage.stage` implies `storage.poll`.
    ///
    /// The path is written as in a URL, without the query, and compared after decoding. A scope for `/a/` does not
    /// cover the file `/a`. A path with `..`, an empty segment or an encoded `/` is never allowed.
    #[must_use]
    pub fn allows(&self, scope: &str, path: &str) -> bool {
        ResourcePath::parse(path).is_some_and(|path| self.granted_paths(scope).any(|granted| granted.contains(&path)))
    }

    /// Returns whether the token may query this path's metadata, which the scopes to read, create, modify and stage
    /// all permit.
    #[must_use]
    pub fn can_stat(&self, path: &str) -> bool {
        ["storage.read", "storage.create", "storage.stage"].iter().any(|scope| self.allows(scope, path))
    }

    /// Returns whether the token may create this directory. That includes the parent directories of a path for which it
    /// has `storage.create` or `storage.modify`.
    #[must_use]
    pub fn can_create_directory(&self, path: &str) -> bool {
        ResourcePath::parse(path)
            .is_some_and(|path| self.granted_paths("storage.create").any(|granted| granted.overlaps(&path)))
    }

    /// Returns whether the token lists a client's role (`wiki/editor`) or a realm role (`staff`). Only tokens of the
    /// `kc` profile contain realm roles.
    #[must_use]
    pub fn has_role(&self, role: &str) -> bool {
        let is_listed = |access: Option<&Value>, name: &str| {
            to_strings(access.and_then(|access| access.get("roles"))).any(|granted| granted == name)
        };
        let Some((client, name)) = role.rsplit_once('/') else { return is_listed(self.0.get("realm_access"), role) };
        // Without `roles_of`, the `roles` claim lists groups. Its names are unqualified in a token for one client.
        if self.string_claims("roles_of").any(|owner| owner == client) {
            let is_only_client = self.string_claims("roles_of").count() == 1;
            return self.string_claims("roles").any(|granted| granted == role || (is_only_client && granted == name));
        }
        is_listed(self.0.get("resource_access").and_then(|clients| clients.get(client)), name)
    }

    /// Returns whether the token lists this group in `groups` or `wlcg.groups`, with or without the leading slash.
    ///
    /// By default, access tokens have neither claim, and the result is `false` even for a member. Request the scope
    /// `wlcg.groups` in the `wlcg` profile, or `groups` in a realm with `--include-authn-info`.
    #[must_use]
    pub fn is_in(&self, group: &str) -> bool {
        self.string_claims("groups")
            .chain(self.string_claims("wlcg.groups"))
            .any(|granted| granted.trim_start_matches('/') == group.trim_start_matches('/'))
    }
}
