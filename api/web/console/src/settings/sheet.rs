//! The settings pages and the inputs that each contains.

use raft_store_core::{Abort, Read, Stored};
use woad_identity::access::Right;
use woad_identity::realm::{RealmPatch, Realms};
use woad_ui::input::Input;
use woad_ui::text::Lang;

use super::profile;
use super::setting::{self, Kind, NAME, Setting};

/// A field that the user changed.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Change {
    pub(super) field: String,
    pub(super) from: String,
    pub(super) to: String,
}

/// An invalid field, and the message key for its error.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Refused {
    pub(super) field: String,
    pub(super) message: &'static str,
}

/// A group of settings that is edited on one page.
pub(super) struct Sheet {
    /// The last segment of the page's URL.
    pub(super) name: &'static str,
    /// The message key for the heading, which the settings overview also uses.
    pub(super) title: &'static str,
    asks: Asks,
}

enum Asks {
    Settings(&'static [Setting]),
    /// For each profile field, whether users are asked for it.
    Needs,
    /// The profile fields that users may edit themselves.
    Own,
}

const fn setting(name: &'static str, label: &'static str, hint: &'static str, kind: Kind) -> Setting {
    Setting { name, label, hint, kind }
}

/// All settings sections.
pub(super) const SHEETS: &[Sheet] = &[
    Sheet {
        name: "name",
        title: "settings-name",
        asks: Asks::Settings(&[setting(
            NAME,
            "settings-display-name",
            "settings-display-name-hint",
            Kind::Line("text"),
        )]),
    },
    Sheet {
        name: "help",
        title: "settings-help",
        asks: Asks::Settings(&[
            setting("support_mail", "settings-support-mail", "", Kind::Line("email")),
            setting("support_url", "settings-support-url", "settings-support-url-hint", Kind::Line("url")),
            setting("privacy_url", "settings-privacy-url", "settings-privacy-url-hint", Kind::Line("url")),
        ]),
    },
    Sheet {
        name: "joining",
        title: "settings-joining",
        asks: Asks::Settings(&[
            setting(
                "registration",
                "settings-registration",
                "",
                Kind::One(&[
                    ("off", "settings-registration-off", "settings-registration-off-hint"),
                    ("approval", "settings-registration-approval", "settings-registration-approval-hint"),
                    ("open", "settings-registration-open", "settings-registration-open-hint"),
                ]),
            ),
            setting("requests_mail", "settings-requests-mail", "settings-requests-mail-hint", Kind::Line("email")),
            setting(
                "registration_groups",
                "settings-registration-groups",
                "settings-registration-groups-hint",
                Kind::Groups,
            ),
            setting("default_groups", "settings-default-groups", "settings-groups-hint", Kind::Groups),
        ]),
    },
    Sheet {
        name: "second-factor",
        title: "factor-heading",
        asks: Asks::Settings(&[
            setting(
                "second_factor_for",
                "settings-factor-for",
                "",
                Kind::One(&[
                    ("nobody", "settings-factor-nobody", "settings-factor-nobody-hint"),
                    ("administrators", "settings-factor-administrators", "settings-factor-administrators-hint"),
                    ("roles", "settings-factor-roles", "settings-factor-roles-hint"),
                    ("everybody", "settings-factor-everybody", "settings-factor-everybody-hint"),
                ]),
            ),
            setting("second_factor_groups", "settings-factor-groups", "settings-groups-hint", Kind::Groups),
        ]),
    },
    Sheet {
        name: "passwords",
        title: "settings-passwords",
        asks: Asks::Settings(&[
            setting(
                "passwords_for_administrators_only",
                "settings-passwords-administrators",
                "settings-passwords-administrators-hint",
                Kind::Tick,
            ),
            setting("hide_password_form", "settings-passwords-hidden", "settings-passwords-hidden-hint", Kind::Tick),
        ]),
    },
    Sheet { name: "fields", title: "settings-fields", asks: Asks::Needs },
    Sheet { name: "own-profile", title: "settings-own", asks: Asks::Own },
    Sheet {
        name: "mail-language",
        title: "settings-language",
        asks: Asks::Settings(&[setting(
            "mail_language",
            "settings-mail-language",
            "settings-mail-language-hint",
            Kind::Language,
        )]),
    },
    Sheet {
        name: "leaving",
        title: "settings-leaving",
        asks: Asks::Settings(&[
            setting("membership_days", "settings-membership-days", "settings-never", Kind::Days),
            setting("end_grace_days", "settings-grace-days", "settings-grace-days-hint", Kind::Days),
            setting("unused_account_days", "settings-unused-days", "settings-unused-days-hint", Kind::Days),
            setting("removal_days", "settings-removal-days", "settings-removal-days-hint", Kind::Days),
            setting("unused_client_days", "settings-unused-client-days", "settings-unused-days-hint", Kind::Days),
        ]),
    },
];

impl Sheet {
    /// Finds the section with this name.
    pub(super) fn by_name(name: &str) -> Option<&'static Self> {
        SHEETS.iter().find(|sheet| sheet.name == name)
    }

    /// Returns the URL of the section's page.
    pub(super) fn href(&self) -> String {
        format!("/settings/{}", self.name)
    }

    /// Returns the permission needed to change the section's settings.
    pub(super) fn right(&self, realm: &Stored<Realms>) -> Result<Right, Abort> {
        match self.asks {
            Asks::Settings(settings) => setting::right(realm, settings),
            Asks::Needs => Ok(profile::with_needs(&realm.row, &[]).map_or(Right::Administer, |patch| patch.right())),
            Asks::Own => Ok(profile::with_own(&realm.row, &[]).right()),
        }
    }

    /// Builds the section's inputs, with their stored values.
    pub(super) fn inputs(&self, lang: Lang, read: &impl Read, realm: &Stored<Realms>) -> Result<Vec<Input>, Abort> {
        match self.asks {
            Asks::Settings(settings) => setting::inputs(lang, read, realm, settings),
            Asks::Needs => Ok(profile::needs(lang, &realm.row)),
            Asks::Own => Ok(profile::own(lang, &realm.row)),
        }
    }

    /// Builds the realm patch for these changes.
    ///
    /// # Errors
    /// The inner error reports an invalid value.
    pub(super) fn patch(
        &self,
        read: &impl Read,
        realm: &Stored<Realms>,
        changes: &[Change],
    ) -> Result<Result<RealmPatch, Refused>, Abort> {
        match self.asks {
            Asks::Settings(settings) => setting::patch(read, realm, settings, changes),
            Asks::Needs => Ok(profile::with_needs(&realm.row, changes)),
            Asks::Own => Ok(Ok(profile::with_own(&realm.row, changes))),
        }
    }

    /// Returns the form error for a setting that the domain rejects.
    pub(super) fn fault(&self, name: &str) -> Option<Refused> {
        match self.asks {
            Asks::Settings(settings) => setting::fault(settings, name),
            Asks::Needs | Asks::Own => None,
        }
    }
}
