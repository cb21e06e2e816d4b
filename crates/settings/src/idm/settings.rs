//! Every setting of identity managers.

use super::Kind::{Endpoint, Ldap, OAuth2, Oidc, Saml, Scim};
use super::Type::{Choice, Day, Lines, Number, Pem, Secret, Span, Switch, Text, Url, Words, Xml};
use super::{Kind, Setting};

const ANY: &[Kind] = &Kind::ALL;
const ASKED: &[Kind] = &[Ldap, Oidc, OAuth2, Saml, Endpoint];
const DIRECTORY: &[Kind] = &[Ldap];
const LOADED: &[Kind] = &[Ldap, Saml];
const PROVIDER: &[Kind] = &[Oidc, OAuth2, Saml];
const OAUTH: &[Kind] = &[Oidc, OAuth2];
const ASSERTING: &[Kind] = &[Oidc, Saml];
const SAML: &[Kind] = &[Saml];
const OPENID: &[Kind] = &[Oidc];
const PUSHING: &[Kind] = &[Oidc, OAuth2, Saml, Scim];

macro_rules! settings {
    ($(#[doc = $help:literal] $constant:ident $name:literal $kinds:ident $value:expr, $default:literal;)+) => {
        $(
            #[doc = $help]
            pub const $constant: &Setting =
                &Setting { name: $name, kinds: $kinds, value: $value, default: $default, help: $help.trim_ascii() };
        )+

        /// All settings, in the order in which people read them.
        pub const SETTINGS: &[&Setting] = &[$($constant),+];
    };
}

settings! {
    /// What people read; its id if empty.
    NAME "name" ANY Text, "";
    /// Whether it is used. While it is not, none of its people sign in by it.
    ENABLED "enabled" ANY Switch, "true";

    /// Its servers, tried in turn: addresses with the scheme ldaps, or ldap for STARTTLS.
    SERVERS "servers" DIRECTORY Words, "";
    /// The account that searches; empty: anonymously.
    BIND_DN "bind_dn" DIRECTORY Text, "";
    /// The password of that account.
    BIND_PASSWORD "bind_password" DIRECTORY Secret, "";
    /// Below which entry people are.
    BASE "base" DIRECTORY Text, "";
    /// Which entries are people.
    FILTER "filter" DIRECTORY Text, "";
    /// Attributes with the names that people sign in by.
    LOGIN_ATTRIBUTES "login_attributes" DIRECTORY Words, "";
    /// Below which entry groups are; empty: where people are.
    GROUP_BASE "group_base" DIRECTORY Text, "";
    /// Which entries are groups; empty: groups are not searched.
    GROUP_FILTER "group_filter" DIRECTORY Text, "";
    /// The attribute with a group's members: member, uniquemember or memberuid.
    GROUP_MEMBER "group_member" DIRECTORY Text, "member";
    /// The attribute with a group's name.
    GROUP_NAME "group_name" DIRECTORY Text, "cn";
    /// How many levels of groups within groups count.
    NESTING "nesting" DIRECTORY Number(0, 32), "10";
    /// Whether disabled and expired accounts and primary groups are read as Active Directory has them.
    ACTIVE_DIRECTORY "active_directory" DIRECTORY Switch, "false";
    /// Entries that are asked for at once.
    PAGE_SIZE "page_size" DIRECTORY Number(1, 5000), "500";
    /// How often everybody is read, or SAML metadata are fetched; 0: only when somebody asks for it.
    SYNC_EVERY "sync_every" LOADED Span, "1h";
    /// How often those are read who were changed; 0: never.
    CHANGES_EVERY "changes_every" DIRECTORY Span, "5m";
    /// The attribute with the time of an entry's last change.
    CHANGED_ATTRIBUTE "changed_attribute" DIRECTORY Text, "modifyTimestamp";

    /// The provider's issuer, exactly as its tokens have it.
    ISSUER "issuer" OAUTH Url, "";
    /// The tenants whose people may come, where the issuer has {tenantid} in it.
    TENANTS "tenants" OPENID Words, "";
    /// Our client's id there.
    CLIENT_ID "client_id" OAUTH Text, "";
    /// Its secret.
    CLIENT_SECRET "client_secret" OAUTH Secret, "";
    /// How it proves who it is. With federation, the provider knows us by our trust chain, and we know it by its own.
    CLIENT_AUTH "client_auth" OAUTH Choice(&["basic", "post", "private-key", "apple", "federation"]), "basic";
    /// For federation: the entity id of each trust anchor, alone or followed by its JSON Web Key Set.
    TRUST_ANCHORS "trust_anchors" OPENID Lines, "";
    /// For federation: the types of the trust marks that the provider needs.
    TRUST_MARKS "trust_marks" OPENID Words, "";
    /// Its private key in PEM (PKCS 8; RSA or P-256), for private-key and apple.
    PRIVATE_KEY "private_key" OPENID Secret, "";
    /// The id of that key.
    KEY_ID "key_id" OPENID Text, "";
    /// The team's id, for apple.
    TEAM_ID "team_id" OPENID Text, "";
    /// The scopes that are asked for.
    SCOPES "scopes" OAUTH Words, "openid profile email";
    /// What may sign its ID tokens.
    ALGORITHMS "algorithms" OPENID Words, "RS256 ES256";
    /// Where it answers: at an address of its own, or at INDIGO IAM's, with or without the parameter iss.
    CALLBACK "callback" OAUTH Choice(&["own", "indigo", "indigo-without-iss"]), "own";
    /// Whether it posts its answer.
    FORM_POST "form_post" OPENID Switch, "false";
    /// Where browsers are sent; empty: all addresses are discovered.
    AUTHORIZATION_URL "authorization_url" OAUTH Url, "";
    /// Where codes are redeemed, without discovery.
    TOKEN_URL "token_url" OAUTH Url, "";
    /// Where it tells who signed in, without discovery.
    USERINFO_URL "userinfo_url" OAUTH Url, "";
    /// Where its keys are, without discovery.
    KEYS_URL "keys_url" OPENID Url, "";

    /// One institute's SAML metadata. They count until they are replaced.
    METADATA "metadata" SAML Xml, "";
    /// Where metadata are fetched: an https address a line, optionally followed by the numbers of the certificates that may sign there.
    METADATA_URLS "metadata_urls" SAML Lines, "";
    /// A metadata query service (MDQ), which is asked for each of the listed institutes.
    MDQ_URL "mdq_url" SAML Url, "";
    /// The certificates that sign these metadata, in PEM. A federation's have to be signed.
    METADATA_CERTIFICATES "metadata_certificates" SAML Pem, "";
    /// Whether there are many institutes, among which people choose. It never changes.
    FEDERATION "federation" SAML Switch, "false";
    /// The entity ids of the institutes that count; empty: all.
    INSTITUTES "institutes" SAML Lines, "";
    /// Categories that an institute must have: sirtfi, research-and-scholarship, or the address of any other.
    CATEGORIES "categories" SAML Words, "";
    /// Our entity id; empty: the address of our metadata.
    ENTITY_ID "entity_id" SAML Text, "";
    /// Our RSA key with its certificate, in PEM; one is made if none is given. A second pair is published too, and only decrypts.
    SAML_KEY "saml_key" SAML Secret, "";
    /// The kind of name id that is asked for.
    NAME_ID "name_id" SAML Choice(&["any", "persistent", "transient"]), "any";
    /// Classes of authentication context of which one is asked for; empty: institutes decide.
    AUTHN_CONTEXTS "authn_contexts" SAML Words, "";
    /// Whether somebody who signs out here is signed out at their institute as well.
    SINGLE_LOGOUT "single_logout" SAML Switch, "true";

    /// Whether the sign-in page has a button for it.
    BUTTON "button" PROVIDER Switch, "true";
    /// What becomes of somebody unknown: an account, an application for one, or a refusal.
    NEWCOMERS "newcomers" PROVIDER Choice(&["create", "register", "refuse"]), "register";
    /// Whether its users may get a first local password, which signs them in without this provider's checks.
    LOCAL_PASSWORDS "local_passwords" PROVIDER Switch, "false";
    /// Values of acr or amr, or SAML's classes of context, by which it says that it has checked a second factor; empty: that counts for nothing.
    SECOND_FACTOR "second_factor" ASSERTING Words, "";
    /// Whether introspection asks it about its own tokens.
    INTROSPECTION "introspection" OPENID Switch, "false";
    /// For how long its word counts before people have to sign in there again; 0: for ever. Not with SCIM.
    VOUCHES_FOR "vouches_for" PROVIDER Span, "30d";
    /// Whether it sends people and groups by SCIM, which then alone decides on them.
    SCIM "scim" PUSHING Switch, "false";

    /// A web service that alone decides on groups and attributes.
    ENDPOINT "endpoint" ASKED Url, "";
    /// The user name for that service.
    ENDPOINT_USER "endpoint_user" ASKED Text, "";
    /// The password for that service.
    ENDPOINT_PASSWORD "endpoint_password" ASKED Secret, "";
    /// A client certificate and its key in PEM, for that service.
    ENDPOINT_IDENTITY "endpoint_identity" ASKED Secret, "";
    /// The certificates of its servers, or of their authority, in PEM; empty: the authorities that the nodes trust.
    CERTIFICATE "certificate" ASKED Pem, "";
    /// The last day of its secret, for a warning in time.
    SECRET_ENDS "secret_ends" ASKED Day, "";
    /// How old an answer of a directory or an endpoint may be before it is asked again; 0: it is always asked.
    MAX_AGE "max_age" ASKED Span, "5m";
    /// For how long the last answer counts while it can't be asked; 0: people get no tokens then.
    KEEP_FOR "keep_for" ASKED Span, "24h";

    /// The attribute or claim that stays the same for a person for ever. With SAML several, the most lasting first: any opens the account.
    ID_FROM "id_from" ASKED Text, "sub";
    /// Attributes or claims with the user name; the first that is there counts.
    USER_NAME_FROM "user_name_from" ASKED Words, "preferred_username email";
    /// FIELD=SOURCE for each field of the profile. These never give rights.
    PROFILE "profile" ASKED Lines, "given_name=given_name\nfamily_name=family_name\ndisplay_name=name\nemail=email";
    /// NAME=SOURCE for each attribute, optionally with |lower, |upper or |prefix:TEXT behind it.
    ATTRIBUTES "attributes" ASKED Lines, "";
    /// The attribute or claim that says how well somebody's identity was checked; empty: none.
    ASSURANCE_FROM "assurance_from" PROVIDER Text, "";
    /// Whether its e-mail addresses count as proved also without the claim that says so.
    TRUST_ADDRESSES "trust_addresses" ASKED Switch, "false";
    /// Who may come in, as in and(has(email), not(matches(affiliation, "guest"))); empty: everybody.
    REQUIRE "require" ASKED Text, "";
    /// What the others are told.
    REQUIRE_MESSAGE "require_message" ASKED Text, "";
    /// The attribute or claim with a person's groups; empty: none.
    GROUPS_FROM "groups_from" ASKED Text, "";
    /// What it means if that claim is absent: no groups, or the same as before.
    GROUPS_ABSENT "groups_absent" PROVIDER Choice(&["none", "keep"]), "none";
    /// The group below which its groups are made, its id at first; empty: at the top.
    GROUP_PARENT "group_parent" ANY Text, "";
    /// A regular expression: only groups whose whole name matches are taken.
    GROUPS_INCLUDE "groups_include" ASKED Text, "";
    /// A regular expression: groups whose whole name matches are left out.
    GROUPS_EXCLUDE "groups_exclude" ASKED Text, "";
    /// THEIRS=OURS: members of a group there join this group, which exists here.
    GROUP_MAP "group_map" ASKED Lines, "";
    /// Whether groups are left out whose names look like personal data.
    STRICT_NAMES "strict_names" ANY Switch, "false";
    /// Groups that its people join once, when their account is made.
    DEFAULT_GROUPS "default_groups" ANY Lines, "";
    /// If a user name is taken: the manager's id is added to it, or there is no account.
    EQUAL_NAMES "equal_names" ANY Choice(&["suffix", "refuse"]), "suffix";
    /// If an e-mail address is taken: no account, one without the address, or both have it where the realm allows that.
    EQUAL_ADDRESSES "equal_addresses" ASKED Choice(&["refuse", "omit", "share"]), "refuse";
    /// An identity manager, or local, whose people come here if they have exactly the same user name.
    MOVE_FROM "move_from" ASKED Text, "";
}
