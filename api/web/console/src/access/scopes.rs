//! `GET /access/scopes`: lists the scopes that clients can request, with the descriptions that users see.

use axum::response::Response;
use raft_store_core::{Abort, Read, Stored, View};
use woad_http::Services;
use woad_http::page::PageCall;
use woad_identity::RealmId;
use woad_identity::access::Seen;
use woad_identity::realm_scope::{self, KnownScope, NewRealmScope, RealmScopes};
use woad_identity::scope::system::{Power, SYSTEM_SCOPES, SystemScope};
use woad_ui::error::PageError;
use woad_ui::html::{escaped, fill};
use woad_ui::scopes::{OwnWords, line};
use woad_ui::text::Lang;
use woad_ui::visitor::Visitor;

use super::list::{self, About, Line, Tab};
use super::words::{code, plain};

const ABOUT: About = About {
    tab: Tab::Scopes,
    title: "rules-of-access-scopes-title",
    intro: "rules-of-access-scopes-intro",
    count: "rules-of-access-scopes-count",
    search: "rules-of-access-scopes-search",
    none: "rules-of-access-scopes-intro",
    add: ("/access/scopes/new", "rules-of-access-scopes-add"),
    file: "rules-of-access-scopes-file",
    heads: &["scope", "words", "notes"],
};

/// A built-in or realm-defined scope.
#[derive(Clone)]
pub(super) struct Known {
    pub(super) scope: KnownScope,
    /// The realm's own definition of the scope, if any.
    pub(super) own: Option<Stored<RealmScopes>>,
    /// The built-in definition; `None` if the realm added the scope.
    pub(super) system: Option<SystemScope>,
}

impl Known {
    /// Returns the scope's URL segment: its name if it is built in, otherwise its numeric ID in the realm.
    pub(super) fn key(&self) -> String {
        let number = self.own.as_ref().filter(|_| self.system.is_none()).map(|own| own.key.1.to_string());
        number.unwrap_or_else(|| self.scope.value.clone())
    }

    /// Returns whether the scope can be edited.
    pub(super) fn can_change(&self) -> bool {
        Power::of(&self.scope.value) == Power::None
    }

    /// Returns the scope's current settings.
    pub(super) fn fields(&self) -> NewRealmScope {
        let (path, value) = match &self.own {
            Some(own) => (own.row.path, own.row.value.clone()),
            None => (false, self.scope.value.clone()),
        };
        let KnownScope { description, restricted, default, .. } = self.scope.clone();
        NewRealmScope { value, description, restricted, default, path }
    }
}

/// Describes the flags that are set on a scope, as plain text.
pub(super) fn specialties(lang: Lang, scope: &NewRealmScope) -> Vec<String> {
    let all = [
        (scope.restricted, "rules-of-access-scope-restricted"),
        (scope.default, "rules-of-access-scope-default"),
        (scope.path, "rules-of-access-scope-path"),
    ];
    all.into_iter().filter(|(is_so, _)| *is_so).map(|(_, key)| lang.text(key)).collect()
}

/// Lists all scopes of the realm, including the built-in ones.
pub(super) fn all(read: &impl Read, realm: &RealmId) -> Result<Vec<Known>, Abort> {
    let own = realm_scope::list(read, realm)?;
    let with_own = |scope: KnownScope| {
        let is_meant = |own: &&Stored<RealmScopes>| {
            let end = if own.row.path { ":/" } else { "" };
            scope.value.strip_suffix(end) == Some(own.row.value.as_str())
        };
        let own = own.iter().find(is_meant).cloned();
        let system = SYSTEM_SCOPES.iter().find(|system| system.value == scope.value).copied();
        Known { scope, own, system }
    };
    Ok(realm_scope::known(read, realm)?.into_iter().map(with_own).collect())
}

pub(super) async fn show(services: Services, call: PageCall) -> Result<Response, PageError> {
    let visitor = Visitor::opening(services, call).await?;
    let lang = visitor.lang();
    let entries = |view: &View<'_>, _: Seen<'_, View<'_>>| {
        let own = OwnWords::of(view, visitor.realm())?;
        let with_words = |known: Known| {
            let words = line(lang, &own, &known.scope.value).words.0;
            (known, fill(lang, "can", &[("what", words)]).0)
        };
        Ok(all(view, visitor.realm())?.into_iter().map(with_words).collect())
    };
    let line = |_: Seen<'_, View<'_>>, (known, words): (Known, String), changes: bool| {
        let special = specialties(lang, &known.fields()).join(" ");
        Ok(Line {
            words: code(&known.scope.value),
            href: (changes && known.can_change()).then(|| format!("/access/scopes/{}", known.key())),
            cells: vec![known.scope.value, plain(&words), special.clone()],
            notes: vec![words, escaped(&special)],
            forbids: false,
        })
    };
    list::show(&visitor, &ABOUT, entries, line).await
}
