//! The hints below the fields of an identity source's form.

use woad_identity_sources::source_setting::{self, SettingType, SourceSetting};
use woad_ui::i18n::Lang;

/// A valid value for each setting whose format is not obvious.
const EXAMPLES: &[(&SourceSetting, &str)] = &[
    (source_setting::SERVERS, "ldaps://dc1.example.org ldaps://dc2.example.org"),
    (source_setting::BIND_DN, "cn=woad,ou=services,dc=example,dc=org"),
    (source_setting::BASE, "dc=example,dc=org"),
    (source_setting::FILTER, "(objectClass=inetOrgPerson)"),
    (source_setting::LOGIN_ATTRIBUTES, "uid mail"),
    (source_setting::GROUP_BASE, "ou=groups,dc=example,dc=org"),
    (source_setting::GROUP_FILTER, "(objectClass=groupOfNames)"),
    (source_setting::GROUP_MEMBER, "member"),
    (source_setting::GROUP_NAME, "cn"),
    (source_setting::GROUP_ID_FROM, "entryUUID"),
    (source_setting::IGNORED_LOCKS, "shadowexpire"),
    (source_setting::CHANGED_ATTRIBUTE, "modifyTimestamp"),
    (source_setting::ISSUER, "https://login.example.org/realms/main"),
    (source_setting::SCOPES, "openid profile email"),
    (source_setting::ALGORITHMS, "RS256 ES256"),
    (source_setting::AUTHORIZATION_URL, "https://login.example.org/authorize"),
    (source_setting::TOKEN_URL, "https://login.example.org/token"),
    (source_setting::USERINFO_URL, "https://login.example.org/userinfo"),
    (source_setting::KEYS_URL, "https://login.example.org/jwks"),
    (source_setting::METADATA_URLS, "https://idp.example.org/metadata.xml"),
    (source_setting::MDQ_URL, "https://mdq.example.org"),
    (source_setting::IDPS, "https://idp.example.org/idp/shibboleth"),
    (source_setting::UNSIGNED_CBC_IDPS, "http://adfs.example.org/adfs/services/trust"),
    (source_setting::CATEGORIES, "sirtfi research-and-scholarship"),
    (source_setting::OWN_CATEGORIES, "sirtfi research-and-scholarship"),
    (source_setting::REGISTRARS, "https://federation.example.org"),
    (source_setting::BLOCKED_IDPS, "https://idp.example.org/idp/shibboleth"),
    (source_setting::IDP_RULES, "https://idp.example.org/idp/shibboleth newcomers=create"),
    (source_setting::DISCOVERY_URL, "https://discovery.example.org/ds"),
    (source_setting::REQUIRED_ATTRIBUTES, "mail eduPersonPrincipalName"),
    (source_setting::EMAIL_DOMAINS, "mail.example.org"),
    (source_setting::AUTHN_CONTEXTS, "https://refeds.org/profile/mfa"),
    (source_setting::SECOND_FACTOR, "https://refeds.org/profile/mfa"),
    (source_setting::ENDPOINT, "https://hr.example.org/attributes"),
    (source_setting::PROFILE, "email=mail"),
    (source_setting::ATTRIBUTES, "department=ou|lower"),
    (source_setting::ASSURANCE_FROM, "eduperson_assurance"),
    (source_setting::HOME_ORGANIZATION_FROM, "schac_home_organization"),
    (source_setting::GROUPS_INCLUDE, "physics.*"),
    (source_setting::GROUPS_EXCLUDE, ".*-test"),
    (source_setting::GROUP_MAP, "it-staff=operations/admins"),
    (source_setting::MOVE_FROM, "local"),
    (source_setting::REQUIRE, r#"and(has(email), matches(hd, "example.org"))"#),
];

/// Returns a setting's hint, which may be empty.
pub(super) fn build_hint(lang: Lang, setting: &SourceSetting) -> String {
    match EXAMPLES.iter().find(|(known, _)| *known == setting) {
        Some((_, example)) => lang.with("source-example", "text", *example),
        None if setting.value_type == SettingType::Duration => lang.text("source-duration-hint"),
        None if setting == source_setting::GROUP_PARENT => lang.text("source-parent-hint"),
        None => String::new(),
    }
}
