//! The settings pages and the inputs that each contains.

use raft_store_core::{AbortError, Read, StoredRecord};
use woad_identity::access::Permission;
use woad_identity::realms::realm::{RealmPatch, Realms};
use woad_ui::i18n::Lang;
use woad_ui::input::FormInput;

use super::profile_fields;
use super::setting::{self, DISPLAY_NAME, RealmSetting, SettingKind};

/// A field that the user changed.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct SettingChange {
    pub(super) field: String,
    pub(super) from: String,
    pub(super) to: String,
}

/// An invalid field, and the message key for its error.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct SettingFormError {
    pub(super) field: String,
    pub(super) message: &'static str,
}

/// A group of settings that is edited on one page.
pub(super) struct SettingsSection {
    /// The last segment of the page's URL.
    pub(super) name: &'static str,
    /// The message key for the heading, which the settings overview also uses.
    pub(super) title: &'static str,
    content: SectionContent,
}

enum SectionContent {
    Settings(&'static [RealmSetting]),
    /// For each profile field, whether users are asked for it.
    ProfileRequirements,
    /// The profile fields that users may edit themselves.
    EditableFields,
}

const fn setting(name: &'static str, label: &'static str, hint: &'static str, kind: SettingKind) -> RealmSetting {
    RealmSetting { name, label, hint, kind }
}

/// All settings sections.
const SECTIONS: &[SettingsSection] = &[
    SettingsSection {
        name: "name",
        title: "settings-name",
        content: SectionContent::Settings(&[
            setting(DISPLAY_NAME, "settings-display-name", "settings-display-name-hint", SettingKind::Line("text")),
            setting("accent_colour", "settings-accent", "settings-accent-hint", SettingKind::Line("text")),
        ]),
    },
    SettingsSection {
        name: "help",
        title: "settings-help",
        content: SectionContent::Settings(&[
            setting("support_mail", "settings-support-email", "", SettingKind::Line("email")),
            setting("support_url", "settings-support-url", "settings-support-url-hint", SettingKind::Line("url")),
            setting("privacy_url", "settings-privacy-url", "settings-privacy-url-hint", SettingKind::Line("url")),
        ]),
    },
    SettingsSection {
        name: "federation",
        title: "settings-federation",
        content: SectionContent::Settings(&[
            setting(
                "operator_name",
                "settings-operator-name",
                "settings-operator-name-hint",
                SettingKind::Line("text"),
            ),
            setting("operator_url", "settings-operator-url", "", SettingKind::Line("url")),
            setting(
                "service_description",
                "settings-service-description",
                "settings-service-description-hint",
                SettingKind::Line("text"),
            ),
            setting("information_url", "settings-information-url", "", SettingKind::Line("url")),
            setting(
                "technical_contact",
                "settings-technical-contact",
                "settings-contact-hint",
                SettingKind::Line("email"),
            ),
            setting("security_contact", "settings-security-contact", "", SettingKind::Line("email")),
            setting("administrative_contact", "settings-administrative-contact", "", SettingKind::Line("email")),
            setting(
                "saml_idp_categories",
                "settings-idp-categories",
                "settings-idp-categories-hint",
                SettingKind::Line("text"),
            ),
        ]),
    },
    SettingsSection {
        name: "joining",
        title: "settings-joining",
        content: SectionContent::Settings(&[
            setting(
                "registration",
                "settings-registration",
                "",
                SettingKind::Radio(&[
                    ("off", "settings-registration-off", "settings-registration-off-hint"),
                    ("approval", "settings-registration-approval", "settings-registration-approval-hint"),
                    ("open", "settings-registration-open", "settings-registration-open-hint"),
                ]),
            ),
            setting(
                "requests_mail",
                "settings-requests-email",
                "settings-requests-email-hint",
                SettingKind::Line("email"),
            ),
            setting(
                "registration_groups",
                "settings-registration-groups",
                "settings-registration-groups-hint",
                SettingKind::Groups,
            ),
            setting("default_groups", "settings-default-groups", "", SettingKind::Groups),
        ]),
    },
    SettingsSection {
        name: "second-factor",
        title: "settings-mfa",
        content: SectionContent::Settings(&[
            setting(
                "second_factor_for",
                "settings-factor-for",
                "",
                SettingKind::Radio(&[
                    ("nobody", "settings-factor-no-users", "settings-factor-no-users-hint"),
                    ("administrators", "settings-factor-administrators", "settings-factor-administrators-hint"),
                    ("roles", "settings-factor-roles", "settings-factor-roles-hint"),
                    ("everybody", "settings-factor-all-users", "settings-factor-all-users-hint"),
                ]),
            ),
            setting("second_factor_groups", "settings-factor-groups", "", SettingKind::Groups),
            setting("trusted_device_days", "settings-trusted-days", "settings-trusted-days-hint", SettingKind::Number),
        ]),
    },
    SettingsSection {
        name: "passwords",
        title: "settings-passwords",
        content: SectionContent::Settings(&[
            setting(
                "password_min_length",
                "settings-password-length",
                "settings-password-length-hint",
                SettingKind::Number,
            ),
            setting(
                "password_pattern",
                "settings-password-pattern",
                "settings-password-pattern-hint",
                SettingKind::Line("text"),
            ),
            setting(
                "passwords_for_administrators_only",
                "settings-passwords-administrators",
                "settings-passwords-administrators-hint",
                SettingKind::Checkbox,
            ),
            setting(
                "hide_password_form",
                "settings-passwords-hidden",
                "settings-passwords-hidden-hint",
                SettingKind::Checkbox,
            ),
            setting(
                "password_reset_by_email",
                "settings-passwords-reset",
                "settings-passwords-reset-hint",
                SettingKind::Radio(&[
                    ("on", "settings-reset-on", ""),
                    ("off", "settings-reset-off", ""),
                    ("", "settings-reset-with-language", ""),
                ]),
            ),
        ]),
    },
    SettingsSection {
        name: "sessions",
        title: "settings-sessions",
        content: SectionContent::Settings(&[
            setting(
                "session_idle_seconds",
                "settings-session-idle",
                "settings-session-idle-hint",
                SettingKind::Duration,
            ),
            setting(
                "session_absolute_seconds",
                "settings-session-lifetime",
                "settings-session-lifetime-hint",
                SettingKind::Duration,
            ),
            setting("view_as_user_minutes", "settings-user-view", "settings-user-view-hint", SettingKind::Number),
        ]),
    },
    SettingsSection { name: "fields", title: "settings-fields", content: SectionContent::ProfileRequirements },
    SettingsSection { name: "own-profile", title: "settings-own", content: SectionContent::EditableFields },
    SettingsSection {
        name: "mail-language",
        title: "settings-language",
        content: SectionContent::Settings(&[
            setting("mail_language", "settings-email-language", "settings-email-language-hint", SettingKind::Language),
            setting("hold_emails", "settings-hold-emails", "settings-hold-emails-hint", SettingKind::Checkbox),
            setting(
                "certificate_emails",
                "settings-certificate-emails",
                "settings-certificate-emails-hint",
                SettingKind::Checkbox,
            ),
        ]),
    },
    SettingsSection {
        name: "leaving",
        title: "settings-leaving",
        content: SectionContent::Settings(&[
            setting("membership_days", "settings-membership-days", "settings-never", SettingKind::Number),
            setting("end_grace_days", "settings-grace-days", "settings-grace-days-hint", SettingKind::Number),
            setting("unused_account_days", "settings-unused-days", "settings-unused-days-hint", SettingKind::Number),
            setting("removal_days", "settings-removal-days", "settings-removal-days-hint", SettingKind::Number),
            setting(
                "unused_client_days",
                "settings-unused-client-days",
                "settings-unused-days-hint",
                SettingKind::Number,
            ),
        ]),
    },
];

impl SettingsSection {
    /// Finds the section with this name.
    pub(super) fn find(name: &str) -> Option<&'static Self> {
        SECTIONS.iter().find(|section| section.name == name)
    }

    /// Returns the URL of the section's page.
    pub(super) fn href(&self) -> String {
        format!("/settings/{}", self.name)
    }

    /// Returns the permission needed to change the section's settings.
    pub(super) fn required_permission(&self, realm: &StoredRecord<Realms>) -> Result<Permission, AbortError> {
        match self.content {
            SectionContent::Settings(settings) => setting::required_permission(realm, settings),
            SectionContent::ProfileRequirements => Ok(profile_fields::requirements_patch(&realm.row, &[])
                .map_or(Permission::Administer, |patch| patch.required_permission())),
            SectionContent::EditableFields => Ok(profile_fields::editable_patch(&realm.row, &[]).required_permission()),
        }
    }

    /// Builds the section's inputs, with their stored values.
    pub(super) fn build_inputs(
        &self,
        lang: Lang,
        read: &dyn Read,
        realm: &StoredRecord<Realms>,
    ) -> Result<Vec<FormInput>, AbortError> {
        match self.content {
            SectionContent::Settings(settings) => setting::build_inputs(lang, read, realm, settings),
            SectionContent::ProfileRequirements => Ok(profile_fields::requirement_inputs(lang, &realm.row)),
            SectionContent::EditableFields => Ok(profile_fields::editable_inputs(lang, &realm.row)),
        }
    }

    /// Builds the realm patch for these changes.
    ///
    /// # Errors
    /// The inner error reports an invalid value.
    pub(super) fn build_patch(
        &self,
        read: &dyn Read,
        realm: &StoredRecord<Realms>,
        changes: &[SettingChange],
    ) -> Result<Result<RealmPatch, SettingFormError>, AbortError> {
        match self.content {
            SectionContent::Settings(settings) => setting::build_patch(read, realm, settings, changes),
            SectionContent::ProfileRequirements => Ok(profile_fields::requirements_patch(&realm.row, changes)),
            SectionContent::EditableFields => Ok(Ok(profile_fields::editable_patch(&realm.row, changes))),
        }
    }

    /// Returns the form error for a setting that the domain rejects.
    pub(super) fn find_error(&self, name: &str) -> Option<SettingFormError> {
        match self.content {
            SectionContent::Settings(settings) => setting::find_error(settings, name),
            SectionContent::ProfileRequirements | SectionContent::EditableFields => None,
        }
    }
}
