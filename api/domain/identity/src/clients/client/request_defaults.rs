//! The scopes and audiences that a client gets without requesting them.

use std::borrow::Cow;
use std::cell::LazyCell;

use super::record::Client;
use crate::tokens::audience::Audience;
use crate::tokens::scope::system::ScopePrivilege;
use crate::tokens::scope::{HeldScopes, Scope, ScopeList};

impl Client {
    /// Returns the requested scopes, followed by the client's default scopes, or `None` if it has none. A default scope
    /// is ignored if the client does not hold it, or if it is privileged.
    pub(crate) fn add_default_scopes(
        &self,
        requested: Option<&ScopeList>,
        client_scopes: &ScopeList,
        path_scopes: &[String],
    ) -> Option<ScopeList> {
        if self.default_scope.trim().is_empty() {
            return None;
        }
        let held_scopes = HeldScopes::new(client_scopes, path_scopes);
        let defaults = self.default_scope.split_whitespace().filter_map(|scope| Scope::parse(scope).ok());
        let defaults = defaults.filter(|scope| {
            held_scopes.allows(scope) && ScopePrivilege::from_scope(scope.as_str()) == ScopePrivilege::None
        });
        Some(requested.into_iter().flatten().cloned().chain(defaults).collect())
    }

    fn iter_scope_audiences(&self) -> impl Iterator<Item = (&str, &str)> {
        self.scope_audiences.iter().filter_map(|entry| entry.split_once('='))
    }

    /// Returns whether an administrator has configured this audience for the client, with or without a scope.
    pub(crate) fn has_default_audience(&self, audience: &str) -> bool {
        self.default_audiences.iter().any(|default| default == audience)
            || self.iter_scope_audiences().any(|(_, default)| default == audience)
    }

    /// Returns the requested audience or, if it is empty, the default audiences of a token with these scopes.
    pub(crate) fn audience_for_scopes<'a>(
        &self,
        requested: &'a Audience,
        has_scope: impl Fn(&str) -> bool,
    ) -> Cow<'a, Audience> {
        if !requested.values().is_empty() {
            return Cow::Borrowed(requested);
        }
        let mut values = self.default_audiences.clone();
        for (scope, audience) in self.iter_scope_audiences() {
            if has_scope(scope) && !values.iter().any(|value| value == audience) {
                values.push(audience.to_owned());
            }
        }
        let is_open = true;
        if values.is_empty() { Cow::Borrowed(requested) } else { Cow::Owned(Audience::from_stored(&values, is_open)) }
    }

    /// Returns the audience of a request, before scope policies have been applied to its scopes.
    #[must_use]
    pub fn audience_for_request<'a>(&self, requested: &'a Audience, scopes: Option<&ScopeList>) -> Cow<'a, Audience> {
        let effective_scopes = LazyCell::new(|| {
            let client_scopes = self.scopes().unwrap_or_default();
            let with_defaults = self.add_default_scopes(scopes, &client_scopes, &[]);
            with_defaults.or_else(|| scopes.filter(|scopes| !scopes.is_empty()).cloned()).unwrap_or(client_scopes)
        });
        self.audience_for_scopes(requested, |scope| effective_scopes.has(scope))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn client(default_scope: &str) -> Client {
        Client {
            scope: "openid profile data iam:admin.read".to_owned(),
            default_scope: default_scope.to_owned(),
            default_audiences: vec!["portal".to_owned()],
            scope_audiences: vec!["data=archive".to_owned(), "profile=portal".to_owned(), "other=x".to_owned()],
            ..Client::default()
        }
    }

    #[test]
    fn default_scope_is_added_only_if_it_is_held_and_unprivileged() {
        let client = client("profile email iam:admin.read openid");
        let requested = ScopeList::parse("openid").unwrap();
        let scopes = client.add_default_scopes(Some(&requested), &client.scopes().unwrap(), &[]);
        assert_eq!(scopes.unwrap().to_string(), "openid profile");
    }

    #[test]
    fn scope_audience_follows_the_request_unless_that_names_an_audience() {
        for (default_scope, scope, audience, expected) in [
            ("", "", "", "portal archive"),
            ("profile", "", "", "portal"),
            ("data", "openid", "", "portal archive"),
            ("", "profile", "", "portal"),
            ("", "data", "wiki", "wiki"),
        ] {
            let requested = Audience::from_params(&[], &[audience], &[]).unwrap();
            let scopes = ScopeList::parse(scope).unwrap();
            let audience = client(default_scope).audience_for_request(&requested, Some(&scopes));
            assert_eq!(audience.values().join(" "), expected, "{default_scope}; {scope}");
        }
    }
}
