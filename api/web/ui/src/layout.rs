//! The layout around every page: the realm's name and logo, the help link and the language switcher.

use raft_store_core::{AbortError, Read, Revision, StoredRecord};
use woad_http::page::PageCall;
use woad_identity::realms::realm::{self, Colour, Realms};
use woad_identity::users::organisation::Organisations;

use crate::flash::FlashMessage;
use crate::i18n::Lang;
use crate::language_switcher::{self, LanguageLink};
use crate::menu::Menu;
use crate::support;

/// The layout data of a page.
#[derive(Clone, Debug)]
pub struct PageLayout {
    /// The page's language.
    pub lang: Lang,
    /// The realm's display name; if empty, none is shown.
    pub organisation: String,
    /// The URL of the realm's logo.
    pub logo_url: Option<String>,
    /// The realm's accent colour.
    pub accent: Option<Colour>,
    /// The URL at which the realm's users get help.
    pub help_url: Option<String>,
    /// The URL of the realm's privacy policy.
    pub privacy_url: Option<String>,
    /// The language links; empty if the page cannot be reopened in another language.
    pub languages: Vec<LanguageLink>,
    /// Whether the page needs more width than one narrow form.
    pub wide: bool,
    /// Whether the submitted form failed. The title then says so first, because screen readers read it first.
    pub failed: bool,
    /// The navigation, or `None` if no user is signed in or the page is a single step of a flow.
    pub menu: Option<Menu>,
    /// The result of the previous action.
    pub outcome: Option<FlashMessage>,
}

impl PageLayout {
    /// Whether an administrator is viewing the page as another user. Its forms that write must then be disabled.
    #[must_use]
    pub fn is_user_view(&self) -> bool {
        self.menu.as_ref().is_some_and(|menu| menu.user_view_end.is_some())
    }

    /// Returns the attribute, with its leading space, that disables a submit button during a view as another user.
    #[must_use]
    pub fn disabled_in_view(&self) -> &'static str {
        if self.is_user_view() { " disabled" } else { "" }
    }

    /// Creates a layout without reading the store, for pages such as errors, which may be needed before the realm is
    /// known.
    pub fn minimal(lang: Lang, realm: Option<&StoredRecord<Realms>>, logo_revision: Option<Revision>) -> Self {
        Self {
            lang,
            organisation: realm.map_or_default(organisation_name),
            logo_url: logo_revision.map(|revision| format!("/woad/logo?v={}", revision.0)),
            accent: realm.and_then(|realm| realm.row.accent()),
            help_url: realm.and_then(|realm| support::href(&realm.row)),
            privacy_url: realm.map(|realm| realm.row.privacy_url.clone()).filter(|url| !url.is_empty()),
            languages: Vec::new(),
            wide: false,
            failed: false,
            menu: None,
            outcome: None,
        }
    }

    /// Creates the layout of the page that responds to this request.
    ///
    /// # Errors
    /// When the store is unavailable.
    pub fn for_request(read: &dyn Read, call: &PageCall, lang: Lang) -> Result<Self, AbortError> {
        let logo_revision = realm::get_logo(read, &call.realm.key)?.map(|logo| logo.revision);
        Ok(Self {
            languages: language_switcher::list_links(call, lang),
            ..Self::minimal(lang, Some(&call.realm), logo_revision)
        })
    }

    /// Replaces the realm's name and logo with those of an organisation.
    #[must_use]
    pub fn with_organisation(self, stored: Option<StoredRecord<Organisations>>) -> Self {
        let Some(StoredRecord { key, row, revision, .. }) = stored else { return self };
        let logo_url = (!row.logo.is_empty()).then(|| format!("/woad/logo?organisation={}&v={}", key.1, revision.0));
        Self { organisation: row.name, logo_url, ..self }
    }
}

/// Returns the realm's display name, or its ID if it has none.
#[must_use]
pub fn organisation_name(realm: &StoredRecord<Realms>) -> String {
    let name = &realm.row.display_name;
    if name.is_empty() { realm.key.to_string() } else { name.clone() }
}
