//! The `User` schema (RFC 7643 §4.1) and INDIGO IAM's extension of it.

use super::Schema;
use super::attribute::Attribute;

const NAME: [Attribute; 6] = [
    Attribute::string("formatted", "Full name, if one was supplied"),
    Attribute::string("familyName", "Family name"),
    Attribute::string("givenName", "Given name"),
    Attribute::string("middleName", "Middle names"),
    Attribute::string("honorificPrefix", "Title before the name, such as \"Dr\""),
    Attribute::string("honorificSuffix", "Suffix after the name, such as \"Jr\""),
];

const PRIMARY: Attribute = Attribute::boolean("primary", "Marks the preferred entry; true for at most one entry");
const DISPLAY: Attribute = Attribute::string("display", "Human-readable label");

const EMAILS: [Attribute; 4] = [
    Attribute::string("value", "Email address (RFC 5321)").required(),
    DISPLAY,
    Attribute::string("type", "Kind of address").with_canonical_values(&["work", "home", "other"]),
    PRIMARY,
];

const PHONES: [Attribute; 4] = [
    Attribute::string("value", "Phone number").required(),
    DISPLAY,
    Attribute::string("type", "Kind of phone number")
        .with_canonical_values(&["work", "home", "mobile", "fax", "pager", "other"]),
    PRIMARY,
];

const PHOTOS: [Attribute; 4] = [
    Attribute::reference("value", &["external"], "The image's http or https URL").required(),
    DISPLAY,
    Attribute::string("type", "Kind of image").with_canonical_values(&["photo", "thumbnail"]),
    PRIMARY,
];

const ADDRESSES: [Attribute; 8] = [
    Attribute::string("formatted", "Complete postal address; may have several lines"),
    Attribute::string("streetAddress", "Street and house number"),
    Attribute::string("locality", "City or town"),
    Attribute::string("region", "State or region"),
    Attribute::string("postalCode", "Postal code"),
    Attribute::string("country", "Country, as an ISO 3166-1 alpha-2 code"),
    Attribute::string("type", "Kind of address").with_canonical_values(&["work", "home", "other"]),
    PRIMARY,
];

const ROLES: [Attribute; 4] = [
    Attribute::string("value", "Name of the role or entitlement in the external system").required(),
    DISPLAY,
    Attribute::string("type", "Kind of role or entitlement"),
    PRIMARY,
];

const USER_GROUPS: [Attribute; 4] = [
    Attribute::string("value", "The group's ID").read_only().case_exact(),
    Attribute::reference("$ref", &["Group"], "The group's URI").read_only(),
    Attribute::string("display", "The group's full name").read_only(),
    Attribute::string("type", "Always direct: members of a group are also members of its ancestors")
        .read_only()
        .with_canonical_values(&["direct"]),
];

/// The core `User` schema.
pub static USER: Schema = Schema {
    id: "urn:ietf:params:scim:schemas:core:2.0:User",
    name: "User",
    description: "A user account",
    attributes: &[
        Attribute::string(
            "userName",
            "The name used to sign in: at most 128 characters. Must be unique, ignoring case, character width and \
             Unicode normalisation",
        )
        .required()
        .unique(),
        Attribute::complex("name", &NAME, "The user's name, in parts"),
        Attribute::string("displayName", "Name shown in user interfaces"),
        Attribute::string("nickName", "The user's nickname"),
        Attribute::reference("profileUrl", &["external"], "The http or https URL of the user's profile page"),
        Attribute::string("title", "Job title, such as \"Research Engineer\""),
        Attribute::string("userType", "Category of user in the organisation, such as \"Contractor\""),
        Attribute::string("preferredLanguage", "Preferred languages, in Accept-Language format"),
        Attribute::string("locale", "Locale, as a language tag (RFC 5646)"),
        Attribute::string("timezone", "Time zone, as an IANA name"),
        Attribute::boolean(
            "active",
            "Whether the user can sign in and hold tokens. Defaults to true on creation; unchanged if a PUT request \
             omits it",
        )
        // A create request may omit it. It is still marked as required because it always has a value, and clients
        // assume that optional attributes can be removed.
        .required(),
        Attribute::string("password", "The user's password; setting it revokes their sessions and tokens").secret(),
        Attribute::complex("emails", &EMAILS, "Email addresses (at most 10)").multi_valued(),
        Attribute::complex("phoneNumbers", &PHONES, "Phone numbers (at most 10)").multi_valued(),
        Attribute::complex("photos", &PHOTOS, "Profile pictures (at most 10)").multi_valued(),
        Attribute::complex("addresses", &ADDRESSES, "Postal addresses (at most 10)").multi_valued(),
        Attribute::complex("roles", &ROLES, "Roles in other systems (at most 100); they grant no permissions in Woad")
            .multi_valued(),
        Attribute::complex(
            "entitlements",
            &ROLES,
            "Entitlements in other systems (at most 100); they grant no permissions in Woad",
        )
        .multi_valued(),
        Attribute::complex("groups", &USER_GROUPS, "The user's current groups; change them through the Group resource")
            .multi_valued()
            .read_only(),
    ],
};

const OIDC_IDS: [Attribute; 2] = [
    Attribute::string("issuer", "The OpenID provider's issuer URL").read_only().case_exact(),
    Attribute::string("subject", "The user's subject identifier at the provider").read_only().case_exact(),
];

const SAML_IDS: [Attribute; 3] = [
    Attribute::string("idpId", "The identity provider's entity ID").read_only().case_exact(),
    Attribute::string("attributeId", "The SAML attribute that identifies the user").read_only().case_exact(),
    Attribute::string("userId", "The value of the identifying attribute").read_only().case_exact(),
];

const SSH_KEYS: [Attribute; 6] = [
    Attribute::string("display", "Human-readable label").read_only(),
    Attribute::boolean("primary", "Whether this is the user's primary SSH key").read_only(),
    Attribute::string("value", "Key type and public key, without the comment").read_only().case_exact(),
    Attribute::string("fingerprint", "SHA-256 digest of the key, in base64").read_only().case_exact(),
    Attribute::date_time("created", "Time added to the account").read_only(),
    Attribute::date_time("lastModified", "Time of the last change").read_only(),
];

const CERTIFICATES: [Attribute; 7] = [
    Attribute::boolean("primary", "Whether this is the user's primary certificate").read_only(),
    Attribute::string("subjectDn", "Subject distinguished name (RFC 2253)").read_only().case_exact(),
    Attribute::string("issuerDn", "Issuer distinguished name (RFC 2253)").read_only().case_exact(),
    Attribute::string("pemEncodedCertificate", "The certificate in PEM format, if one was supplied")
        .read_only()
        .case_exact()
        .returned_on_request(),
    Attribute::string("display", "Human-readable label").read_only(),
    Attribute::date_time("created", "Time added to the account").read_only(),
    Attribute::date_time("lastModified", "Time of the last change").read_only(),
];

const USER_ATTRIBUTES: [Attribute; 2] = [
    Attribute::string("name", "Attribute name, unique per user").read_only().case_exact(),
    Attribute::string("value", "Attribute value").read_only().case_exact(),
];

/// The sub-attributes of user and group labels.
pub(super) const LABELS: [Attribute; 3] = [
    Attribute::string("prefix", "Optional prefix, in the form of a domain name").read_only().case_exact(),
    Attribute::string("name", "Label name; prefix and name together are unique per resource").read_only().case_exact(),
    Attribute::string("value", "Optional label value").read_only().case_exact(),
];

/// INDIGO IAM's user extension. All attributes except `affiliation` are read-only here and are changed through other
/// APIs.
pub static INDIGO_USER: Schema = Schema {
    id: "urn:indigo-dc:scim:schemas:IndigoUser",
    name: "IndigoUser",
    description: "User attributes defined by INDIGO IAM",
    attributes: &[
        Attribute::string("affiliation", "The user's institution"),
        Attribute::boolean("serviceAccount", "True for a service account; otherwise omitted").read_only(),
        Attribute::date_time("endTime", "When the account expires").read_only(),
        Attribute::date_time("aupSignatureTime", "When the user last signed the acceptable use policy").read_only(),
        Attribute::complex("oidcIds", &OIDC_IDS, "Linked OpenID Connect identities").multi_valued().read_only(),
        Attribute::complex("samlIds", &SAML_IDS, "Linked SAML identities").multi_valued().read_only(),
        Attribute::complex("sshKeys", &SSH_KEYS, "SSH public keys").multi_valued().read_only(),
        Attribute::complex("certificates", &CERTIFICATES, "Linked X.509 certificates").multi_valued().read_only(),
        Attribute::complex("attributes", &USER_ATTRIBUTES, "Custom name-value attributes").multi_valued().read_only(),
        Attribute::complex("labels", &LABELS, "The user's labels").multi_valued().read_only(),
        Attribute::string(
            "authorities",
            "The user's roles in Woad, such as ROLE_USER, ROLE_ADMIN or ROLE_GM: followed by a group ID",
        )
        .multi_valued()
        .read_only()
        .case_exact()
        .returned_on_request(),
    ],
};
