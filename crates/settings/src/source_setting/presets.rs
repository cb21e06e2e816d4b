//! Presets for known products and services, so that an administrator enters only the site-specific settings.

use super::SourceKind::{self, Endpoint, Ldap, OAuth2, Oidc, Saml, Scim};
use super::SourceSetting;
#[cfg_attr(not(test), expect(clippy::wildcard_imports, reason = "the presets use most of the settings"))]
use super::settings::*;

/// Initial settings for an identity source. They are copied when the source is created, so changing a preset does not
/// affect existing sources.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct SourcePreset {
    /// The preset's name in the API.
    pub id: &'static str,
    /// The product's name.
    pub title: &'static str,
    /// The protocol.
    pub kind: SourceKind,
    /// The settings that the preset fills in.
    pub values: &'static [(&'static SourceSetting, &'static str)],
    /// The settings that the administrator still has to enter.
    pub prompts: &'static [&'static SourceSetting],
}

impl SourcePreset {
    /// Returns the display name for a source if the preset stands for one particular service, or `None` for a product
    /// that many organisations run.
    #[must_use]
    pub fn display_name(&self) -> Option<&'static str> {
        ((self.kind.is_oauth() && !self.prompts.contains(&ISSUER)) || self.id == "edugain").then_some(self.title)
    }
}

const LDAP_PROMPTS: &[&SourceSetting] = &[SERVERS, BIND_DN, BIND_PASSWORD, BASE, CERTIFICATE];
const CLIENT_PROMPTS: &[&SourceSetting] = &[CLIENT_ID, CLIENT_SECRET];
const ISSUER_AND_CLIENT_PROMPTS: &[&SourceSetting] = &[ISSUER, CLIENT_ID, CLIENT_SECRET];
const DIRECTORY_PROFILE: &str =
    "given_name=givenName\nfamily_name=sn\ndisplay_name=displayName\nemail=mail\nphone=telephoneNumber";
/// A SAML identity provider may reassign a principal name to another user, so that attribute comes last.
const SAML_ID_ATTRIBUTES: &str =
    "subject-id pairwise-id eduPersonUniqueId eduPersonTargetedID persistentNameID eduPersonPrincipalName";
/// Entra ID and Okta identify a user only by a name ID, often in the format `emailAddress` or `unspecified`.
const SINGLE_IDP_ID_ATTRIBUTES: &str =
    "subject-id pairwise-id eduPersonUniqueId eduPersonTargetedID persistentNameID eduPersonPrincipalName nameID";
const SAML_PROFILE: &str = "given_name=givenName\nfamily_name=sn\ndisplay_name=displayName\nemail=mail";
const REFEDS_MFA: &str = "https://refeds.org/profile/mfa";

const fn preset(
    id: &'static str,
    title: &'static str,
    kind: SourceKind,
    prompts: &'static [&'static SourceSetting],
    values: &'static [(&'static SourceSetting, &'static str)],
) -> SourcePreset {
    SourcePreset { id, title, kind, values, prompts }
}

/// All presets.
pub const PRESETS: &[SourcePreset] = &[
    preset(
        "active-directory",
        "Active Directory",
        Ldap,
        LDAP_PROMPTS,
        &[
            (FILTER, "(&(objectClass=user)(!(objectClass=computer))(!(isCriticalSystemObject=TRUE)))"),
            (LOGIN_ATTRIBUTES, "sAMAccountName userPrincipalName mail"),
            // Only security groups: ordinary users can often create or join distribution lists.
            (GROUP_FILTER, "(&(objectClass=group)(groupType:1.2.840.113556.1.4.803:=2147483648))"),
            (ACTIVE_DIRECTORY, "true"),
            (CHANGED_ATTRIBUTE, "whenChanged"),
            (ID_FROM, "objectGUID"),
            (USER_NAME_FROM, "sAMAccountName"),
            (PROFILE, DIRECTORY_PROFILE),
            (TRUST_ADDRESSES, "true"),
        ],
    ),
    preset(
        "openldap",
        "OpenLDAP",
        Ldap,
        LDAP_PROMPTS,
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
        "389-ds",
        "389 Directory Server",
        Ldap,
        LDAP_PROMPTS,
        &[
            (FILTER, "(|(objectClass=nsPerson)(objectClass=inetOrgPerson))"),
            (LOGIN_ATTRIBUTES, "uid mail"),
            (GROUP_FILTER, "(objectClass=groupOfNames)"),
            (ID_FROM, "nsUniqueId"),
            (USER_NAME_FROM, "uid"),
            (PROFILE, DIRECTORY_PROFILE),
            (TRUST_ADDRESSES, "true"),
        ],
    ),
    preset(
        "freeipa",
        "FreeIPA",
        Ldap,
        LDAP_PROMPTS,
        &[
            (FILTER, "(&(objectClass=inetOrgPerson)(objectClass=ipaObject))"),
            (LOGIN_ATTRIBUTES, "uid mail"),
            (GROUP_FILTER, "(objectClass=ipaUserGroup)"),
            (ID_FROM, "ipaUniqueID"),
            (USER_NAME_FROM, "uid"),
            (PROFILE, DIRECTORY_PROFILE),
            (TRUST_ADDRESSES, "true"),
        ],
    ),
    preset(
        "microsoft",
        "Microsoft",
        Oidc,
        &[TENANTS, CLIENT_ID, CLIENT_SECRET, SECRET_ENDS],
        &[
            (ISSUER, "https://login.microsoftonline.com/{tenantid}/v2.0"),
            (CLIENT_AUTH, "post"),
            (USERINFO, "false"),
            (ID_FROM, "oid"),
            (GROUPS_FROM, "groups"),
            (JIT, "create"),
        ],
    ),
    preset("okta", "Okta", Oidc, ISSUER_AND_CLIENT_PROMPTS, &[(GROUPS_FROM, "groups"), (JIT, "create")]),
    preset("keycloak", "Keycloak", Oidc, ISSUER_AND_CLIENT_PROMPTS, &[(GROUPS_FROM, "groups"), (JIT, "create")]),
    preset(
        "cognito",
        "Amazon Cognito",
        Oidc,
        ISSUER_AND_CLIENT_PROMPTS,
        &[(GROUPS_FROM, "cognito:groups"), (USER_NAME_FROM, "cognito:username"), (JIT, "create")],
    ),
    preset(
        "adfs",
        "AD FS",
        Oidc,
        ISSUER_AND_CLIENT_PROMPTS,
        &[
            (CLIENT_AUTH, "post"),
            (SCOPES, "openid profile email allatclaims"),
            (FORM_POST, "true"),
            (USERINFO, "false"),
            (USER_NAME_FROM, "upn"),
            (GROUPS_FROM, "group"),
            (JIT, "create"),
        ],
    ),
    preset("google", "Google", Oidc, CLIENT_PROMPTS, &[(ISSUER, "https://accounts.google.com")]),
    preset(
        "github",
        "GitHub",
        OAuth2,
        CLIENT_PROMPTS,
        &[
            (ISSUER, "https://github.com/login/oauth"),
            (CLIENT_AUTH, "post"),
            (SCOPES, "read:user user:email"),
            (GITHUB_EMAILS, "true"),
            (AUTHORIZATION_URL, "https://github.com/login/oauth/authorize"),
            (TOKEN_URL, "https://github.com/login/oauth/access_token"),
            (USERINFO_URL, "https://api.github.com/user"),
            (ID_FROM, "id"),
            (USER_NAME_FROM, "login"),
            (PROFILE, "display_name=name\nemail=email"),
        ],
    ),
    preset("gitlab", "GitLab", Oidc, CLIENT_PROMPTS, &[(ISSUER, "https://gitlab.com")]),
    preset(
        "apple",
        "Apple",
        Oidc,
        &[CLIENT_ID, TEAM_ID, KEY_ID, PRIVATE_KEY],
        &[(ISSUER, "https://appleid.apple.com"), (CLIENT_AUTH, "apple"), (SCOPES, "openid email"), (FORM_POST, "true")],
    ),
    preset(
        "orcid",
        "ORCID",
        Oidc,
        CLIENT_PROMPTS,
        &[(ISSUER, "https://orcid.org"), (CLIENT_AUTH, "post"), (SCOPES, "openid")],
    ),
    preset("egi", "EGI Check-in", Oidc, CLIENT_PROMPTS, &[(ISSUER, "https://aai.egi.eu/auth/realms/egi")]),
    preset(
        "cilogon",
        "CILogon",
        Oidc,
        CLIENT_PROMPTS,
        &[(ISSUER, "https://cilogon.org"), (SCOPES, "openid profile email org.cilogon.userinfo")],
    ),
    preset(
        "rcauth",
        "RCauth",
        Oidc,
        ISSUER_AND_CLIENT_PROMPTS,
        &[(SCOPES, "openid profile email edu.uiuc.ncsa.myproxy.getcert"), (CLIENT_AUTH, "post"), (CALLBACK, "rcauth")],
    ),
    preset("oidc", "OpenID Connect", Oidc, ISSUER_AND_CLIENT_PROMPTS, &[]),
    preset("openid-federation", "OpenID Federation", Oidc, &[ISSUER, TRUST_ANCHORS], &[(CLIENT_AUTH, "federation")]),
    preset(
        "oauth2",
        "OAuth 2",
        OAuth2,
        &[ISSUER, AUTHORIZATION_URL, TOKEN_URL, USERINFO_URL, CLIENT_ID, CLIENT_SECRET, SCOPES, ID_FROM],
        &[],
    ),
    preset(
        "edugain",
        "eduGAIN",
        Saml,
        &[METADATA_URLS, METADATA_CERTIFICATES],
        &[
            (FEDERATION, "true"),
            (SYNC_EVERY, "6h"),
            (ID_FROM, SAML_ID_ATTRIBUTES),
            (USER_NAME_FROM, "eduPersonPrincipalName subject-id eduPersonUniqueId"),
            (PROFILE, SAML_PROFILE),
            (TRUST_ADDRESSES, "true"),
            (SECOND_FACTOR, REFEDS_MFA),
            (ASSURANCE_FROM, "eduPersonAssurance"),
            (HOME_ORGANIZATION_FROM, "schacHomeOrganization"),
        ],
    ),
    preset(
        "saml",
        "SAML",
        Saml,
        &[METADATA_URLS, METADATA, METADATA_CERTIFICATES],
        &[
            (ID_FROM, SINGLE_IDP_ID_ATTRIBUTES),
            (USER_NAME_FROM, "uid eduPersonPrincipalName mail"),
            (PROFILE, SAML_PROFILE),
            (SECOND_FACTOR, REFEDS_MFA),
            (ASSURANCE_FROM, "eduPersonAssurance"),
            (HOME_ORGANIZATION_FROM, "schacHomeOrganization"),
        ],
    ),
    preset("scim", "SCIM", Scim, &[], &[(SCIM, "true")]),
    preset(
        "endpoint",
        "HTTP",
        Endpoint,
        &[ENDPOINT, ENDPOINT_USER, ENDPOINT_PASSWORD],
        &[(ID_FROM, "id"), (USER_NAME_FROM, "userid"), (TRUST_ADDRESSES, "true")],
    ),
];
