//! All settings of identity sources.

use super::SettingType::{Choice, Date, Duration, Lines, Number, Pem, Secret, Switch, Text, Url, Words, Xml};
use super::SourceKind::{Endpoint, Ldap, OAuth2, Oidc, Saml, Scim};
use super::{SourceKind, SourceSetting};

const ALL_KINDS: &[SourceKind] = &SourceKind::ALL;
const QUERYABLE: &[SourceKind] = &[Ldap, Oidc, OAuth2, Saml, Endpoint];
const DIRECTORY: &[SourceKind] = &[Ldap];
const SYNCED: &[SourceKind] = &[Ldap, Saml];
const PROVIDER: &[SourceKind] = &[Oidc, OAuth2, Saml];
const OAUTH: &[SourceKind] = &[Oidc, OAuth2];
const ASSERTING: &[SourceKind] = &[Oidc, Saml];
const SAML: &[SourceKind] = &[Saml];
const PLAIN_OAUTH: &[SourceKind] = &[OAuth2];
const OPENID: &[SourceKind] = &[Oidc];
const PROVISIONING: &[SourceKind] = &[Oidc, OAuth2, Saml, Scim];

macro_rules! settings {
    ($(#[doc = $help:literal] $constant:ident $name:literal $kinds:ident $value:expr, $default:literal;)+) => {
        $(
            #[doc = $help]
            pub const $constant: &SourceSetting =
                &SourceSetting { name: $name, kinds: $kinds, value_type: $value, default: $default, help: $help.trim_ascii() };
        )+

        /// All settings, in display order.
        pub const SETTINGS: &[&SourceSetting] = &[$($constant),+];
    };
}

settings! {
    /// The display name; defaults to the source's ID.
    NAME "name" ALL_KINDS Text, "";
    /// Whether the source is enabled. While it is disabled, its users cannot sign in through it.
    ENABLED "enabled" ALL_KINDS Switch, "true";

    /// The LDAP server URLs, tried in order. Use the scheme ldaps, or ldap for STARTTLS.
    SERVERS "servers" DIRECTORY Words, "";
    /// The bind DN used for searches; if empty, searches are anonymous.
    BIND_DN "bind_dn" DIRECTORY Text, "";
    /// The password for the bind DN.
    BIND_PASSWORD "bind_password" DIRECTORY Secret, "";
    /// The base DN under which users are searched.
    BASE "base" DIRECTORY Text, "";
    /// The LDAP filter that selects users.
    FILTER "filter" DIRECTORY Text, "";
    /// The attributes that hold the names users sign in with.
    LOGIN_ATTRIBUTES "login_attributes" DIRECTORY Words, "";
    /// The base DN under which groups are searched; defaults to the base DN for users.
    GROUP_BASE "group_base" DIRECTORY Text, "";
    /// The LDAP filter that selects groups; if empty, groups are not searched.
    GROUP_FILTER "group_filter" DIRECTORY Text, "";
    /// The attribute that lists a group's members: member, uniquemember or memberuid.
    GROUP_MEMBER "group_member" DIRECTORY Text, "member";
    /// The attribute that holds a group's name.
    GROUP_NAME "group_name" DIRECTORY Text, "cn";
    /// The attribute with a group's permanent ID, or dn; if empty, the kind of GUID or UUID that identifies users.
    GROUP_ID_FROM "group_id_from" DIRECTORY Text, "";
    /// The maximum depth of nested groups.
    NESTING "nesting" DIRECTORY Number(0, 32), "10";
    /// Whether to read disabled accounts, expired accounts and primary groups the way Active Directory stores them.
    ACTIVE_DIRECTORY "active_directory" DIRECTORY Switch, "false";
    /// The attributes for locked or expired accounts that Woad ignores, such as shadowexpire.
    IGNORED_LOCKS "ignored_locks" DIRECTORY Words, "";
    /// The number of entries requested per page.
    PAGE_SIZE "page_size" DIRECTORY Number(1, 5000), "500";
    /// The interval between full syncs, or between SAML metadata downloads; 0 means only on request.
    SYNC_EVERY "sync_every" SYNCED Duration, "1h";
    /// The interval between syncs of changed users; 0 disables them.
    CHANGES_EVERY "changes_every" DIRECTORY Duration, "5m";
    /// The attribute that holds an entry's last modification time.
    CHANGED_ATTRIBUTE "changed_attribute" DIRECTORY Text, "modifyTimestamp";

    /// The provider's issuer URL, exactly as it appears in its tokens.
    ISSUER "issuer" OAUTH Url, "";
    /// The tenants whose users may sign in, if the issuer contains {tenantid}.
    TENANTS "tenants" OPENID Words, "";
    /// Woad's client ID at the provider.
    CLIENT_ID "client_id" OAUTH Text, "";
    /// Woad's client secret at the provider.
    CLIENT_SECRET "client_secret" OAUTH Secret, "";
    /// The client authentication method. With federation, Woad and the provider verify each other's trust chain.
    CLIENT_AUTH "client_auth" OAUTH Choice(&["basic", "post", "private-key", "apple", "federation"]), "basic";
    /// For federation: the entity ID of each trust anchor, optionally followed by its JSON Web Key Set.
    TRUST_ANCHORS "trust_anchors" OPENID Lines, "";
    /// For federation: the types of trust mark that the provider must have.
    TRUST_MARKS "trust_marks" OPENID Words, "";
    /// The client's private key in PEM (PKCS 8; RSA or P-256), for the methods private-key and apple.
    PRIVATE_KEY "private_key" OPENID Secret, "";
    /// The key ID of the private key.
    KEY_ID "key_id" OPENID Text, "";
    /// The team ID, for the method apple.
    TEAM_ID "team_id" OPENID Text, "";
    /// The scopes to request.
    SCOPES "scopes" OAUTH Words, "openid profile email";
    /// The signature algorithms accepted for the provider's ID tokens.
    ALGORITHMS "algorithms" OPENID Words, "RS256 ES256";
    /// The redirect URI: the source's own, INDIGO IAM's with or without the iss parameter, or that for an online CA.
    CALLBACK "callback" OAUTH Choice(&["own", "indigo", "indigo-without-iss", "rcauth"]), "own";
    /// The entity ID of the identity provider at which an online CA or another proxy signs users in, sent as idphint.
    IDP_HINT "idp_hint" OPENID Text, "";
    /// Whether the provider sends its authorization response as a form post.
    FORM_POST "form_post" OPENID Switch, "false";
    /// The authorization endpoint; if empty, all endpoints are discovered.
    AUTHORIZATION_URL "authorization_url" OAUTH Url, "";
    /// The token endpoint, if discovery is not used.
    TOKEN_URL "token_url" OAUTH Url, "";
    /// The user info endpoint, if discovery is not used.
    USERINFO_URL "userinfo_url" OAUTH Url, "";
    /// The URL of the provider's JSON Web Key Set, if discovery is not used.
    KEYS_URL "keys_url" OPENID Url, "";
    /// Whether claims that the ID token lacks are requested from the user info endpoint.
    USERINFO "userinfo" OPENID Switch, "true";
    /// Whether verified email addresses are read from /emails below the user info endpoint, as GitHub provides them.
    GITHUB_EMAILS "github_emails" PLAIN_OAUTH Switch, "false";
    /// The authentication time if the provider sends none: unknown, or the time at which the user returns from it.
    AUTH_TIME_ABSENT "auth_time_absent" OAUTH Choice(&["unknown", "now"]), "unknown";
    /// Whether signing out of Woad also signs the user out at the provider.
    PROVIDER_LOGOUT "provider_logout" OPENID Switch, "false";

    /// The SAML metadata of a single identity provider. It stays valid until it is replaced.
    METADATA "metadata" SAML Xml, "";
    /// Metadata URLs (https; if signed, also http or file), each optionally followed by the numbers of its certificates.
    METADATA_URLS "metadata_urls" SAML Lines, "";
    /// The URL of a metadata query service (MDQ). Unless identity providers are listed, it is queried on demand.
    MDQ_URL "mdq_url" SAML Text, "";
    /// The certificates that sign the metadata, in PEM. A federation's metadata must be signed.
    METADATA_CERTIFICATES "metadata_certificates" SAML Pem, "";
    /// Whether a federation's metadata needs a validUntil, no earlier than that of the metadata that it replaces.
    CHECK_METADATA_DATES "check_metadata_dates" SAML Switch, "true";
    /// Whether the source is a federation in which users choose their identity provider. It cannot be changed later.
    FEDERATION "federation" SAML Switch, "false";
    /// The entity IDs of the allowed identity providers; if empty, all are allowed.
    IDPS "institutes" SAML Lines, "";
    /// The categories that an identity provider must have: sirtfi, research-and-scholarship, or any other category URI.
    CATEGORIES "categories" SAML Words, "";
    /// The registration authorities whose identity providers are allowed; if empty, all are allowed.
    REGISTRARS "registrars" SAML Words, "";
    /// The entity IDs of identity providers at which no user may sign in, through any source of the realm.
    BLOCKED_IDPS "blocked_idps" SAML Lines, "";
    /// ENTITY-ID SETTING=VALUE: a setting that differs for one identity provider of a federation.
    IDP_RULES "idp_rules" SAML Lines, "";
    /// The URL of an external discovery service at which users choose their identity provider.
    DISCOVERY_URL "discovery_url" SAML Url, "";
    /// The categories that Woad's metadata declares: sirtfi, sirtfi2, research-and-scholarship, code-of-conduct or URIs.
    OWN_CATEGORIES "own_categories" SAML Words, "";
    /// The attributes that Woad's metadata marks as required; defaults to those for user name, email and admission.
    REQUIRED_ATTRIBUTES "required_attributes" SAML Words, "";
    /// Woad's entity ID; defaults to the URL of Woad's metadata.
    ENTITY_ID "entity_id" SAML Text, "";
    /// Woad's RSA key and certificate in PEM; generated if not set. Changing it replaces all keys immediately.
    SAML_KEY "saml_key" SAML Secret, "";
    /// Whether Woad's metadata offers its key for encryption. Without it, identity providers cannot encrypt assertions.
    PUBLISH_ENCRYPTION_KEY "publish_encryption_key" SAML Switch, "true";
    /// The entity IDs of identity providers, such as AD FS, that may use AES-CBC in a response that they do not sign.
    UNSIGNED_CBC_IDPS "unsigned_cbc_idps" SAML Lines, "";
    /// The binding for authentication requests, if the identity provider offers both.
    REQUEST_BINDING "request_binding" SAML Choice(&["redirect", "post"]), "redirect";
    /// The name ID format to request.
    NAME_ID "name_id" SAML Choice(&["any", "persistent", "transient"]), "any";
    /// The authentication context classes to request, any one of which suffices; if empty, the provider decides.
    AUTHN_CONTEXTS "authn_contexts" SAML Words, "";
    /// Whether signing out of Woad also signs the user out at their identity provider.
    SINGLE_LOGOUT "single_logout" SAML Switch, "true";

    /// Whether the sign-in page shows a button for this source.
    BUTTON "button" PROVIDER Switch, "true";
    /// Just-in-time provisioning of unknown users: create an account, start a registration request, or reject them.
    JIT "newcomers" PROVIDER Choice(&["create", "register", "refuse"]), "register";
    /// Whether the source's users may set a first local password, which signs them in without this provider's checks.
    LOCAL_PASSWORDS "local_passwords" PROVIDER Switch, "false";
    /// The acr or amr values, or SAML context classes, accepted as proof of a second factor; if empty, none is.
    SECOND_FACTOR "second_factor" ASSERTING Words, "";
    /// Whether introspection of this provider's tokens is forwarded to the provider.
    INTROSPECTION "introspection" OPENID Switch, "false";
    /// How long a sign-in at the provider is trusted before users must repeat it; 0 means forever. Not used with SCIM.
    REAUTH_INTERVAL "vouches_for" PROVIDER Duration, "30d";
    /// Whether the source provisions users and groups through SCIM, which is then the only authority for them.
    SCIM "scim" PROVISIONING Switch, "false";

    /// The URL of a web service that is the only authority for groups and attributes.
    ENDPOINT "endpoint" QUERYABLE Url, "";
    /// The user name for the web service.
    ENDPOINT_USER "endpoint_user" QUERYABLE Text, "";
    /// The password for the web service.
    ENDPOINT_PASSWORD "endpoint_password" QUERYABLE Secret, "";
    /// The client certificate and key for the web service, in PEM.
    ENDPOINT_IDENTITY "endpoint_identity" QUERYABLE Secret, "";
    /// The certificates of the source's servers or of their CA, in PEM; defaults to the CAs that the nodes trust.
    CERTIFICATE "certificate" QUERYABLE Pem, "";
    /// The expiry date of the source's secret, so that Woad can warn you in time.
    SECRET_ENDS "secret_ends" QUERYABLE Date, "";
    /// How long a response from a directory or web service is cached; 0 means that it is queried every time.
    MAX_AGE "max_age" QUERYABLE Duration, "5m";
    /// How long the last response is used while the source is unreachable; with 0, its users get no tokens then.
    KEEP_FOR "keep_for" QUERYABLE Duration, "24h";

    /// The attribute or claim with a user's permanent ID. For SAML, list several, most stable first; any one matches.
    ID_FROM "id_from" QUERYABLE Text, "sub";
    /// The attributes or claims that hold the user name; the first one present is used.
    USER_NAME_FROM "user_name_from" QUERYABLE Words, "preferred_username email";
    /// FIELD=SOURCE for each profile field. Profile fields never grant permissions.
    PROFILE "profile" QUERYABLE Lines, "given_name=given_name\nfamily_name=family_name\ndisplay_name=name\nemail=email";
    /// NAME=SOURCE for each attribute, optionally followed by |lower, |upper or |prefix:TEXT.
    ATTRIBUTES "attributes" QUERYABLE Lines, "";
    /// The attribute or claim that holds a user's identity assurance; if empty, none is read.
    ASSURANCE_FROM "assurance_from" PROVIDER Text, "";
    /// The attribute or claim that holds the domain name of a user's home organisation; if empty, none is read.
    HOME_ORGANIZATION_FROM "home_organization_from" PROVIDER Text, "";
    /// Whether email addresses from this source count as verified; in a SAML federation, those in the sender's scopes.
    TRUST_ADDRESSES "trust_addresses" QUERYABLE Switch, "false";
    /// The domains, besides its scopes, in which an identity provider of a federation may assert email addresses.
    EMAIL_DOMAINS "email_domains" SAML Words, "";
    /// A condition that users must meet, such as and(has(email), not(matches(affiliation, "guest"))); empty allows all.
    REQUIRE "require" QUERYABLE Text, "";
    /// The message shown to users who do not meet the condition.
    REQUIRE_MESSAGE "require_message" QUERYABLE Text, "";
    /// The attribute or claim that holds a user's groups; if empty, none is read.
    GROUPS_FROM "groups_from" QUERYABLE Text, "";
    /// The effect of a missing groups claim: the user has no groups, or keeps their previous groups.
    GROUPS_ABSENT "groups_absent" PROVIDER Choice(&["none", "keep"]), "none";
    /// The parent group for the source's groups, initially the source's ID; if empty, they are top-level groups.
    GROUP_PARENT "group_parent" ALL_KINDS Text, "";
    /// A regular expression: only groups whose full name matches are imported.
    GROUPS_INCLUDE "groups_include" QUERYABLE Text, "";
    /// A regular expression: groups whose full name matches are skipped.
    GROUPS_EXCLUDE "groups_exclude" QUERYABLE Text, "";
    /// THEIRS=OURS: members of a source's group join an existing group. For a directory, THEIRS is a name, DN or ID.
    GROUP_MAP "group_map" QUERYABLE Lines, "";
    /// Whether to skip groups whose names look like personal data.
    STRICT_NAMES "strict_names" ALL_KINDS Switch, "false";
    /// The groups that the source's users join once, when their account is created.
    DEFAULT_GROUPS "default_groups" ALL_KINDS Lines, "";
    /// The action if a user name is already taken: append the source's ID, or create no account.
    EQUAL_NAMES "equal_names" ALL_KINDS Choice(&["suffix", "refuse"]), "suffix";
    /// The action if an email address is taken: create no account, omit the address, or share it if the realm allows.
    EQUAL_ADDRESSES "equal_addresses" QUERYABLE Choice(&["refuse", "omit", "share"]), "refuse";
    /// An identity source, or local, whose users move to this source if their user name matches exactly.
    MOVE_FROM "move_from" QUERYABLE Text, "";
}
