//! Presets for known products and services, so that an administrator enters only the site-specific settings.

use super::Kind::{self, Endpoint, Ldap, OAuth2, Oidc, Saml, Scim};
use super::Setting;
#[cfg_attr(not(test), expect(clippy::wildcard_imports, reason = "the presets use most of the settings"))]
use super::settings::*;

/// Initial settings for an identity source. They are copied when the source is created, so changing a preset does not
/// affect existing sources.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Preset {
    /// The preset's name in the API.
    pub id: &'static str,
    /// The product's name.
    pub title: &'static str,
    /// The protocol.
    pub kind: Kind,
    /// The settings that the preset fills in.
    pub values: &'static [(&'static Setting, &'static str)],
    /// The settings that the administrator still has to enter.
    pub asks: &'static [&'static Setting],
}

impl Preset {
    /// Returns the display name for a source if the preset stands for one particular service, or `None` for a product
    /// that many organisations run.
    #[must_use]
    pub fn name(&self) -> Option<&'static str> {
        ((self.kind.is_oauth() && !self.asks.contains(&ISSUER)) || self.id == "edugain").then_some(self.title)
    }
}

const OF_DIRECTORY: &[&Setting] = &[SERVERS, BIND_DN, BIND_PASSWORD, BASE, CERTIFICATE];
const OF_CLIENT: &[&Setting] = &[CLIENT_ID, CLIENT_SECRET];
const WITH_ISSUER: &[&Setting] = &[ISSUER, CLIENT_ID, CLIENT_SECRET];
const DIRECTORY_PROFILE: &str =
    "given_name=givenName\nfamily_name=sn\ndisplay_name=displayName\nemail=mail\nphone=telephoneNumber";
/// A SAML identity provider may reassign a principal name to another user, so that attribute comes last.
const SAML_IDS: &str =
    "subject-id pairwise-id eduPersonUniqueId eduPersonTargetedID persistentNameID eduPersonPrincipalName";
const SAML_PROFILE: &str = "given_name=givenName\nfamily_name=sn\ndisplay_name=displayName\nemail=mail";
const REFEDS_MFA: &str = "https://refeds.org/profile/mfa";

const fn preset(
    (id, title, kind): (&'static str, &'static str, Kind),
    asks: &'static [&'static Setting],
    values: &'static [(&'static Setting, &'static str)],
) -> Preset {
    Preset { id, title, kind, values, asks }
}

/// All presets.
pub const PRESETS: &[Preset] = &[
    preset(
        ("active-directory", "Active Directory", Ldap),
        OF_DIRECTORY,
        &[
            (FILTER, "(&(objectClass=user)(!(objectClass=computer))(!(isCriticalSystemObject=TRUE)))"),
            (LOGIN_ATTRIBUTES, "sAMAccountName userPrincipalName mail"),
            (GROUP_FILTER, "(objectClass=group)"),
            (ACTIVE_DIRECTORY, "true"),
            (CHANGED_ATTRIBUTE, "whenChanged"),
            (ID_FROM, "objectGUID"),
            (USER_NAME_FROM, "sAMAccountName"),
            (PROFILE, DIRECTORY_PROFILE),
            (TRUST_ADDRESSES, "true"),
        ],
    ),
    preset(
        ("openldap", "OpenLDAP", Ldap),
        OF_DIRECTORY,
        &[
            (FILTER, "(objectClass=inetOrgPerson)"),
            (LOGIN_ATTRIBUTES, "uid mail"),
            (GROUP_FILTER, "(objectClass=groupOfNames)"),
            (ID_FROM, "entryUUID"),
            (USER_NAME_FROM, "uid"),
            (PROFILE, DIRECTORY_PROFILE),
            (TRUST_ADDRESSES, "true"),
        ],
    ),
    preset(
        ("microsoft", "Microsoft", Oidc),
        &[TENANTS, CLIENT_ID, CLIENT_SECRET, SECRET_ENDS],
        &[
            (ISSUER, "https://login.microsoftonline.com/{tenantid}/v2.0"),
            (CLIENT_AUTH, "post"),
            (ID_FROM, "oid"),
            (GROUPS_FROM, "groups"),
            (NEWCOMERS, "create"),
        ],
    ),
    preset(("okta", "Okta", Oidc), WITH_ISSUER, &[(GROUPS_FROM, "groups"), (NEWCOMERS, "create")]),
    preset(("keycloak", "Keycloak", Oidc), WITH_ISSUER, &[(GROUPS_FROM, "groups"), (NEWCOMERS, "create")]),
    preset(
        ("cognito", "Amazon Cognito", Oidc),
        WITH_ISSUER,
        &[(GROUPS_FROM, "cognito:groups"), (USER_NAME_FROM, "cognito:username"), (NEWCOMERS, "create")],
    ),
    preset(
        ("adfs", "AD FS", Oidc),
        WITH_ISSUER,
        &[(CLIENT_AUTH, "post"), (USER_NAME_FROM, "upn"), (GROUPS_FROM, "group"), (NEWCOMERS, "create")],
    ),
    preset(("google", "Google", Oidc), OF_CLIENT, &[(ISSUER, "https://accounts.google.com")]),
    preset(
        ("github", "GitHub", OAuth2),
        OF_CLIENT,
        &[
            (ISSUER, "https://github.com/login/oauth"),
            (CLIENT_AUTH, "post"),
            (SCOPES, "read:user"),
            (AUTHORIZATION_URL, "https://github.com/login/oauth/authorize"),
            (TOKEN_URL, "https://github.com/login/oauth/access_token"),
            (USERINFO_URL, "https://api.github.com/user"),
            (ID_FROM, "id"),
            (USER_NAME_FROM, "login"),
            (PROFILE, "display_name=name\nemail=email"),
        ],
    ),
    preset(("gitlab", "GitLab", Oidc), OF_CLIENT, &[(ISSUER, "https://gitlab.com")]),
    preset(
        ("apple", "Apple", Oidc),
        &[CLIENT_ID, TEAM_ID, KEY_ID, PRIVATE_KEY],
        &[(ISSUER, "https://appleid.apple.com"), (CLIENT_AUTH, "apple"), (SCOPES, "openid email"), (FORM_POST, "true")],
    ),
    preset(
        ("orcid", "ORCID", Oidc),
        OF_CLIENT,
        &[(ISSUER, "https://orcid.org"), (CLIENT_AUTH, "post"), (SCOPES, "openid")],
    ),
    preset(("egi", "EGI Check-in", Oidc), OF_CLIENT, &[(ISSUER, "https://aai.egi.eu/auth/realms/egi")]),
    preset(
        ("cilogon", "CILogon", Oidc),
        OF_CLIENT,
        &[(ISSUER, "https://cilogon.org"), (SCOPES, "openid profile email org.cilogon.userinfo")],
    ),
    preset(("oidc", "OpenID Connect", Oidc), WITH_ISSUER, &[]),
    preset(("openid-federation", "OpenID Federation", Oidc), &[ISSUER, TRUST_ANCHORS], &[(CLIENT_AUTH, "federation")]),
    preset(
        ("oauth2", "OAuth 2", OAuth2),
        &[ISSUER, AUTHORIZATION_URL, TOKEN_URL, USERINFO_URL, CLIENT_ID, CLIENT_SECRET, SCOPES, ID_FROM],
        &[],
    ),
    preset(
        ("edugain", "eduGAIN", Saml),
        &[METADATA_URLS, METADATA_CERTIFICATES],
        &[
            (FEDERATION, "true"),
            (SYNC_EVERY, "6h"),
            (ID_FROM, SAML_IDS),
            (USER_NAME_FROM, "eduPersonPrincipalName subject-id eduPersonUniqueId"),
            (PROFILE, SAML_PROFILE),
            (SECOND_FACTOR, REFEDS_MFA),
            (ASSURANCE_FROM, "eduPersonAssurance"),
        ],
    ),
    preset(
        ("saml", "SAML", Saml),
        &[METADATA_URLS, METADATA, METADATA_CERTIFICATES],
        &[
            (ID_FROM, SAML_IDS),
            (USER_NAME_FROM, "uid eduPersonPrincipalName mail"),
            (PROFILE, SAML_PROFILE),
            (SECOND_FACTOR, REFEDS_MFA),
            (ASSURANCE_FROM, "eduPersonAssurance"),
        ],
    ),
    preset(("scim", "SCIM", Scim), &[], &[(SCIM, "true")]),
    preset(
        ("endpoint", "HTTP", Endpoint),
        &[ENDPOINT, ENDPOINT_USER, ENDPOINT_PASSWORD],
        &[(ID_FROM, "id"), (USER_NAME_FROM, "userid"), (TRUST_ADDRESSES, "true")],
    ),
];
