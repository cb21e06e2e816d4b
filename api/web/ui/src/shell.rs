//! What stands around every page: the realm's name and logo, help, the languages.

use raft_store_core::{Abort, Read, Stored};
use woad_http::page::PageCall;
use woad_identity::organisation::Organisations;
use woad_identity::realm::{self, Realms};

use crate::language::{self, LanguageLink};
use crate::menu::Menu;
use crate::outcome::Outcome;
use crate::support;
use crate::text::Lang;

/// The frame of a page.
#[derive(Clone, Debug)]
pub struct Shell {
    /// In which language it speaks.
    pub lang: Lang,
    /// The realm's display name; empty: none is shown.
    pub organisation: String,
    /// Where the realm's logo is.
    pub logo: Option<String>,
    /// Where the realm's people get help.
    pub help: Option<String>,
    /// Where it says what happens with people's data.
    pub privacy: Option<String>,
    /// The languages to choose from; empty: the page can't be opened again in another one.
    pub languages: Vec<LanguageLink>,
    /// Whether it has more than one narrow form.
    pub wide: bool,
    /// Whether what was sent did not work: the title says so first, as it is what screen readers read first.
    pub failed: bool,
    /// The navigation; `None`: nobody is signed in, or they decide on one thing and go on.
    pub menu: Option<Menu>,
    /// What became of the last step.
    pub outcome: Option<Outcome>,
}

impl Shell {
    /// A frame for errors, which may come before a realm is known.
    pub fn bare(lang: Lang, realm: Option<&Stored<Realms>>) -> Self {
        Self {
            lang,
            organisation: realm.map(organisation).unwrap_or_default(),
            logo: None,
            help: realm.and_then(|realm| support::href(&realm.row)),
            privacy: realm.map(|realm| realm.row.privacy_url.clone()).filter(|url| !url.is_empty()),
            languages: Vec::new(),
            wide: false,
            failed: false,
            menu: None,
            outcome: None,
        }
    }

    /// The frame of the page that answers this request.
    ///
    /// # Errors
    /// When the store gives no answer.
    pub fn of(read: &impl Read, call: &PageCall, lang: Lang) -> Result<Self, Abort> {
        let logo = realm::logo(read, &call.realm.key)?.map(|logo| format!("/woad/logo?v={}", logo.revision.0));
        Ok(Self { logo, languages: language::links(call, lang), ..Self::bare(lang, Some(&call.realm)) })
    }

    /// With the name and logo of an organisation in place of the realm's.
    #[must_use]
    pub fn of_organisation(self, own: Option<Stored<Organisations>>) -> Self {
        let Some(Stored { key, row, revision, .. }) = own else { return self };
        let logo = (!row.logo.is_empty()).then(|| format!("/woad/logo?organisation={}&v={}", key.1, revision.0));
        Self { organisation: row.name, logo, ..self }
    }

    /// Whether there is anything to show above the page.
    #[must_use]
    pub const fn has_head(&self) -> bool {
        self.logo.is_some() || !self.organisation.is_empty()
    }
}

/// What a realm is called.
#[must_use]
pub fn organisation(realm: &Stored<Realms>) -> String {
    let name = &realm.row.display_name;
    if name.is_empty() { realm.key.to_string() } else { name.clone() }
}
