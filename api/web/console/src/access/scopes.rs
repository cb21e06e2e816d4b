//! `GET /access/scopes`: lists the scopes that clients can request, with the descriptions that users see.

use axum::response::Response;
use raft_store_core::{AbortError, Read, StoredRecord, View};
use woad_http::Services;
use woad_http::page::PageCall;
use woad_identity::RealmId;
use woad_identity::RecordKey as _;
use woad_identity::access::ReadAccess;
use woad_identity::tokens::realm_scope::{self, KnownScope, NewRealmScope, RealmScopes};
use woad_identity::tokens::scope::system::{SYSTEM_SCOPES, ScopePrivilege, SystemScope};
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::error::PageError;
use woad_ui::html::message_with_html;
use woad_ui::i18n::Lang;
use woad_ui::scopes::{CustomScopeDescriptions, describe};

use super::html::{code_html, strip_html};
use super::list::{self, ListConfig, ListRow};
use super::tabs::AccessTab;

const LIST_CONFIG: ListConfig = ListConfig {
    tab: AccessTab::Scopes,
    title: "policy-tab-scopes",
    intro: "policy-scopes-intro",
    count: "policy-scopes-count",
    search: "policy-scopes-search",
    empty_message: "policy-scopes-intro",
    add_link: ("/access/scopes/new", "policy-scopes-add"),
    file_name: "policy-scopes-file",
    csv_header: &["scope", "words", "notes"],
};

/// A built-in or realm-defined scope.
#[derive(Clone)]
pub(super) struct ScopeEntry {
    pub(super) scope: KnownScope,
    /// The realm's own definition of the scope, if any.
    pub(super) custom: Option<StoredRecord<RealmScopes>>,
    /// The built-in definition; `None` if the realm added the scope.
    pub(super) system: Option<SystemScope>,
}

impl ScopeEntry {
    /// Returns the scope's URL segment: its name if it is built in, otherwise its numeric ID in the realm.
    pub(super) fn key(&self) -> String {
        let number = self.custom.as_ref().filter(|_| self.system.is_none()).map(|custom| custom.id().to_string());
        number.unwrap_or_else(|| self.scope.value.clone())
    }

    /// Returns whether the scope can be edited.
    pub(super) fn can_change(&self) -> bool {
        ScopePrivilege::from_scope(&self.scope.value) == ScopePrivilege::None
    }

    /// Returns the scope's current settings.
    pub(super) fn fields(&self) -> NewRealmScope {
        let (path, value) = match &self.custom {
            Some(custom) => (custom.row.path, custom.row.value.clone()),
            None => (false, self.scope.value.clone()),
        };
        let KnownScope { description, restricted, default, .. } = self.scope.clone();
        NewRealmScope { value, description, restricted, default, path }
    }
}

/// Returns the message keys of the badge and the description of each flag that is set on a scope.
fn list_flags(scope: &NewRealmScope) -> impl Iterator<Item = [&'static str; 2]> + use<> {
    let flags = [
        (scope.restricted, ["policy-badge-restricted", "policy-scope-restricted"]),
        (scope.default, ["policy-badge-default", "policy-scope-default"]),
        (scope.path, ["policy-badge-path", "policy-scope-path"]),
    ];
    flags.into_iter().filter(|(enabled, _)| *enabled).map(|(_, keys)| keys)
}

/// Returns the sentence that users see for a scope, as HTML.
pub(super) fn describe_access(lang: Lang, custom: &CustomScopeDescriptions, entry: &ScopeEntry) -> String {
    message_with_html(lang, "can", &[("what", describe(lang, custom, &entry.scope.value).text.0)]).0
}

/// Describes the flags that are set on a scope, as plain text.
pub(super) fn describe_flags(lang: Lang, scope: &NewRealmScope) -> Vec<String> {
    list_flags(scope).map(|[_, description]| lang.text(description)).collect()
}

/// Lists all scopes of the realm, including the built-in ones.
pub(super) fn list_scopes(read: &dyn Read, realm: &RealmId) -> Result<Vec<ScopeEntry>, AbortError> {
    let custom = realm_scope::list(read, realm)?;
    let to_entry = |scope: KnownScope| {
        let is_match = |custom_scope: &&StoredRecord<RealmScopes>| {
            let suffix = if custom_scope.row.path { ":/" } else { "" };
            scope.value.strip_suffix(suffix) == Some(custom_scope.row.value.as_str())
        };
        let custom = custom.iter().find(is_match).cloned();
        let system = SYSTEM_SCOPES.iter().find(|system| system.value == scope.value).copied();
        ScopeEntry { scope, custom, system }
    };
    Ok(realm_scope::list_known(read, realm)?.into_iter().map(to_entry).collect())
}

pub(super) async fn show(services: Services, call: PageCall) -> Result<Response, PageError> {
    let request = AuthenticatedRequest::for_page(services, call).await?;
    let lang = request.lang();
    let load_entries = |view: &View<'_>, _: ReadAccess<'_, View<'_>>| {
        let custom = CustomScopeDescriptions::load(view, request.realm())?;
        let with_description = |entry: ScopeEntry| {
            let description = describe_access(lang, &custom, &entry);
            (entry, description)
        };
        Ok(list_scopes(view, request.realm())?.into_iter().map(with_description).collect())
    };
    let build_row = |_: ReadAccess<'_, View<'_>>, (entry, description): (ScopeEntry, String), can_edit: bool| {
        let fields = entry.fields();
        let flags = describe_flags(lang, &fields).join(" ");
        Ok(ListRow {
            text: code_html(&entry.scope.value),
            href: (can_edit && entry.can_change()).then(|| format!("/access/scopes/{}", entry.key())),
            cells: vec![entry.scope.value, strip_html(&description), flags],
            notes: vec![description],
            badges: list_flags(&fields).map(|[badge, _]| ("", lang.text(badge))).collect(),
        })
    };
    list::show(&request, &LIST_CONFIG, load_entries, build_row).await
}
