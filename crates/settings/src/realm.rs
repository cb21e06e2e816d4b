//! The settings of a realm.

use crate::{FieldDescriptor, describe};

/// Invokes the macro `$declare` with every realm setting, in display order.
///
/// To add a setting, add it here and use it. The record, the API with its OpenAPI document, and `woadctl` pick it up
/// automatically.
///
/// - The doc comment becomes the `woadctl` help text and the description in the API.
/// - `shown`: the `label` shown before the value; the `option` of `woadctl realm create` and `update`, with former
///   names after `|`; and the type of the `value`, a [`FieldType`](crate::FieldType).
/// - `stored`: the type and tag in the realm's record, as in a `.proto` file. Use the next free tag; the compiler
///   rejects duplicates. A tag and its type must never change.
/// - `since`: until the cluster reaches this level, the setting can only have its default. Nodes of version 0.1 drop
///   values that they do not know, and nodes of 0.2 keep but ignore them. So use 2 for a new setting, or 3 if it would
///   be harmful for some nodes to ignore it during an upgrade.
/// - `limits`: a function in `api/domain/identity/src/realms/realm/setting_validators.rs`; `any` if the type is the only
///   restriction.
/// - `permission`: the one required to change the setting. Use `Administer` for settings about the organisation's own
///   users and its appearance, so that its administrators can change them. Use `Operate` for settings that the security
///   of the service or external software depends on.
/// - Last come the name, the domain type, and the default for new realms. For a newly added setting the default must be
///   the type's zero value, because existing records do not have it.
#[macro_export]
macro_rules! realm_settings {
    ($declare:ident) => {
        $declare! {
            /// Signature algorithm for access tokens: ES256 or RS256. A new realm uses RS256 if its profile is wlcg,
            /// and ES256 otherwise.
            #[shown(label = "access token algorithm", option = "access-token-alg", value = Text("ALG"))]
            #[stored(int32, tag = "10", since = 1, limits = any, permission = Operate)]
            access_token_alg: SigningAlg = SigningAlg::Es256,

            /// Token profile for clients that do not set one: iam, wlcg, aarc or kc.
            #[shown(label = "profile", option = "default-profile", value = Text("PROFILE"))]
            #[stored(int32, tag = "12", since = 1, limits = any, permission = Operate)]
            default_profile: JwtProfile = JwtProfile::Iam,

            /// Default lifetime of access tokens, for clients that do not set one.
            #[shown(label = "access token lifetime", option = "access-token-lifetime" | "access-token-seconds", value = Seconds)]
            #[stored(
                uint32, tag = "16", since = 1, limits = up_to(|all| all.max_access_token_seconds),
                permission = Operate
            )]
            access_token_seconds: u32 = 3_600,

            /// Maximum lifetime that a client's access tokens may have.
            #[shown(label = "max access token lifetime", option = "max-access-token-lifetime" | "max-access-token-seconds", value = Seconds)]
            #[stored(
                uint32, tag = "17", since = 1, limits = within(1, Settings::MAX_ACCESS_TOKEN_SECONDS),
                permission = Operate
            )]
            max_access_token_seconds: u32 = 21_600, // six hours, as in the WLCG profile

            /// Default lifetime of refresh tokens, for clients that do not set one.
            #[shown(label = "refresh token lifetime", option = "refresh-token-lifetime" | "refresh-token-seconds", value = Seconds)]
            // 400 days: the maximum refresh token lifetime in the WLCG profile.
            #[stored(uint32, tag = "23", since = 1, limits = within(1, 34_560_000), permission = Operate)]
            refresh_token_seconds: u32 = 2_592_000,

            /// Default lifetime of ID tokens, for clients that do not set one.
            #[shown(label = "ID token lifetime", option = "id-token-lifetime" | "id-token-seconds", value = Seconds)]
            // One day is plenty: a client reads an ID token as soon as it receives it.
            #[stored(uint32, tag = "24", since = 1, limits = within(1, 86_400), permission = Operate)]
            id_token_seconds: u32 = 600,

            /// Idle timeout of a session.
            #[shown(label = "session idle timeout", option = "session-idle" | "session-idle-seconds", value = Seconds)]
            #[stored(
                uint32, tag = "21", since = 1, limits = up_to(|all| all.session_absolute_seconds),
                permission = Administer
            )]
            session_idle_seconds: u32 = 1_800,

            /// Maximum lifetime of a session.
            #[shown(label = "max session lifetime", option = "session-lifetime" | "session-absolute-seconds", value = Seconds)]
            // 30 days: the longest time between two sign-ins that NIST SP 800-63B allows.
            #[stored(uint32, tag = "22", since = 1, limits = within(1, 2_592_000), permission = Administer)]
            session_absolute_seconds: u32 = 43_200,

            /// Minimum password length, in characters.
            #[shown(label = "min password length", option = "password-min-length", value = Number)]
            // NIST SP 800-63B: the minimum is at least 8, and passwords of 64 characters must be allowed.
            #[stored(uint32, tag = "19", since = 1, limits = within(8, 64), permission = Administer)]
            password_min_length: u32 = 8,

            /// A regular expression that the whole password must match; an empty value unsets it.
            #[shown(label = "password pattern", option = "password-pattern", value = Text("REGEX"))]
            #[stored(string, tag = "20", since = 1, limits = password_pattern, permission = Administer)]
            password_pattern: String = String::new(),

            /// Whether each user must have a unique email address.
            #[shown(label = "unique email addresses", option = "email-unique", value = Switch)]
            #[stored(bool, tag = "18", since = 1, limits = any, permission = Operate)]
            email_unique: bool = true,

            /// How long a node keeps issuing tokens without a quorum.
            #[shown(label = "grace period", option = "grace" | "grace-ms", value = Milliseconds)]
            // One minute: this is how long a partitioned replica may miss a suspension.
            #[stored(uint64, tag = "11", since = 1, limits = within(0, 60_000), permission = Operate)]
            grace_ms: u64 = 10_000,

            /// Whether access tokens include the nbf (not before) claim.
            #[shown(label = "nbf included", option = "include-nbf", value = Switch)]
            #[stored(bool, tag = "13", since = 1, limits = any, permission = Operate)]
            include_nbf: bool = false,

            /// Whether access tokens of the iam and wlcg profiles include the user claims that their scopes release,
            /// such as name, user name and email.
            #[shown(label = "user claims in access tokens", option = "include-authn-info", value = Switch)]
            #[stored(bool, tag = "25", since = 1, limits = any, permission = Operate)]
            include_authn_info: bool = false,

            /// How long before their issue time access tokens become valid, to allow for slow clocks.
            #[shown(label = "nbf offset", option = "nbf-offset" | "nbf-offset-seconds", value = Seconds)]
            // Ten minutes: more than any reasonable clock skew.
            #[stored(uint32, tag = "14", since = 1, limits = within(0, 600), permission = Operate)]
            nbf_offset_seconds: u32 = 60,

            /// How long the key set may be cached.
            #[shown(label = "key set max age", option = "jwks-max-age" | "jwks-max-age-seconds", value = Seconds)]
            // One day: relying parties must learn of a new key within the delay before it is used for signing.
            #[stored(uint32, tag = "15", since = 1, limits = within(0, 86_400), permission = Operate)]
            jwks_max_age_seconds: u32 = 21_600,

            /// URL of a help page, linked from the sign-in page; an empty value unsets it.
            #[shown(label = "support URL", option = "support-url", value = Text("URL"))]
            #[stored(string, tag = "26", since = 2, limits = web_url, permission = Administer)]
            support_url: String = String::new(),

            /// Support email address, shown on the sign-in page; an empty value unsets it.
            #[shown(label = "support email", option = "support-email" | "support-mail", value = Text("ADDRESS"))]
            #[stored(string, tag = "27", since = 2, limits = email_address, permission = Administer)]
            support_mail: String = String::new(),

            /// URL of the privacy policy, linked from all pages; an empty value unsets it.
            #[shown(label = "privacy policy", option = "privacy-url", value = Text("URL"))]
            #[stored(string, tag = "39", since = 2, limits = web_url, permission = Administer)]
            privacy_url: String = String::new(),

            /// Name of the organisation that operates the service, for federation metadata; if empty, the realm's name.
            #[shown(label = "operator name", option = "operator-name", value = Text("TEXT"))]
            #[stored(string, tag = "96", since = 2, limits = single_line, permission = Administer)]
            operator_name: String = String::new(),

            /// Website of the organisation that operates the service, for federation metadata.
            #[shown(label = "operator URL", option = "operator-url", value = Text("URL"))]
            #[stored(string, tag = "97", since = 2, limits = web_url, permission = Administer)]
            operator_url: String = String::new(),

            /// An English sentence about the service, for federation metadata.
            #[shown(label = "service description", option = "service-description", value = Text("TEXT"))]
            #[stored(string, tag = "98", since = 2, limits = single_line, permission = Administer)]
            service_description: String = String::new(),

            /// URL of a public page about the service, for federation metadata.
            #[shown(label = "information URL", option = "information-url", value = Text("URL"))]
            #[stored(string, tag = "99", since = 2, limits = web_url, permission = Administer)]
            information_url: String = String::new(),

            /// Email address for technical matters, published in federation metadata.
            #[shown(label = "technical contact", option = "technical-contact", value = Text("ADDRESS"))]
            #[stored(string, tag = "100", since = 2, limits = email_address, permission = Administer)]
            technical_contact: String = String::new(),

            /// Email address for security incidents, published in federation metadata.
            #[shown(label = "security contact", option = "security-contact", value = Text("ADDRESS"))]
            #[stored(string, tag = "101", since = 2, limits = email_address, permission = Administer)]
            security_contact: String = String::new(),

            /// Email address for administrative matters, published in federation metadata.
            #[shown(label = "administrative contact", option = "administrative-contact", value = Text("ADDRESS"))]
            #[stored(string, tag = "102", since = 2, limits = email_address, permission = Administer)]
            administrative_contact: String = String::new(),

            /// Space-separated entity categories that the realm supports as a SAML identity provider: sirtfi, sirtfi2,
            /// research-and-scholarship, code-of-conduct, or URIs.
            #[shown(label = "SAML IdP categories", option = "saml-idp-categories", value = Text("CATEGORIES"))]
            #[stored(string, tag = "103", since = 2, limits = entity_categories, permission = Administer)]
            saml_idp_categories: String = String::new(),

            /// Colour of buttons and links on pages and in emails, such as #1f4e86. It is darkened or lightened where
            /// contrast requires it. An empty value unsets it.
            #[shown(label = "accent colour", option = "accent-colour", value = Text("COLOUR"))]
            #[stored(string, tag = "94", since = 2, limits = colour, permission = Administer)]
            accent_colour: String = String::new(),

            /// The host name on which clients authenticate with a certificate; it must be one of the realm's host
            /// names. An empty value unsets it.
            #[shown(label = "client certificate host", option = "certificate-host", value = Text("HOST[:PORT]"))]
            #[stored(string, tag = "38", since = 2, limits = any, permission = Operate)]
            certificate_host: String = String::new(),

            /// The callers that may use dynamic client registration: `nobody`, `people` (signed-in users) or `anyone`.
            /// On the command line, `users` means `people`. Administrators and operators can always create clients.
            #[shown(label = "client registration", option = "client-registration", value = Text("POLICY"))]
            #[stored(int32, tag = "28", since = 2, limits = any, permission = Operate)]
            client_registration: ClientRegistrationPolicy = ClientRegistrationPolicy::Users,

            /// Additional scopes that clients registered this way may have, such as storage.read:/; an empty value
            /// unsets them.
            #[shown(label = "client registration scopes", option = "registration-scopes", value = Text("SCOPES"))]
            #[stored(string, tag = "29", since = 2, limits = registration_scopes, permission = Operate)]
            registration_scopes: String = String::new(),

            /// The domain that tokens give as the scope of the users' affiliation, such as example.org; if empty, the
            /// issuer's host name.
            #[shown(label = "affiliation scope", option = "affiliation-scope", value = Text("NAME"))]
            #[stored(string, tag = "30", since = 2, limits = domain_name, permission = Operate)]
            affiliation_scope: String = String::new(),

            /// The prefix of entitlements, such as urn:geant:example.org; if empty, urn:geant: followed by the
            /// affiliation scope.
            #[shown(label = "entitlement namespace", option = "entitlement-namespace", value = Text("URN"))]
            #[stored(string, tag = "31", since = 2, limits = urn, permission = Operate)]
            entitlement_namespace: String = String::new(),

            /// Maximum number of requests per minute from one client, across all nodes, unless the client has its own
            /// limit; 0 means no limit.
            #[shown(label = "client requests per minute", option = "client-requests-per-minute", value = Number)]
            #[stored(uint32, tag = "34", since = 2, limits = any, permission = Operate)]
            client_requests_per_minute: u32 = 0,

            /// Maximum number of tokens issued per minute for one user; 0 means no limit.
            #[shown(label = "user tokens per minute", option = "user-tokens-per-minute" | "person-tokens-per-minute", value = Number)]
            #[stored(uint32, tag = "35", since = 2, limits = any, permission = Operate)]
            person_tokens_per_minute: u32 = 0,

            /// Additional user data that the INDIGO IAM /scim API returns: authorities, managed-groups, attribute:NAME,
            /// label:NAME or label:PREFIX/NAME; if empty, none.
            #[shown(label = "/scim also includes", option = "scim-include", value = Text("WORDS"))]
            #[stored(string, tag = "36", since = 2, limits = scim_include, permission = Operate)]
            scim_include: String = String::new(),

            /// Whether /stats hides the number of users: true or false.
            #[shown(label = "user count hidden", option = "hide-statistics", value = Switch)]
            #[stored(bool, tag = "37", since = 2, limits = any, permission = Operate)]
            hide_statistics: bool = false,

            /// Self-registration at /register: off, approval (each request must be approved), or open (verifying an
            /// email address is enough to get an account).
            #[shown(label = "self-registration", option = "registration", value = Text("MODE"))]
            #[stored(int32, tag = "40", since = 3, limits = any, permission = Administer)]
            registration: RegistrationMode = RegistrationMode::Off,

            /// Comma-separated groups, by full name or ID, that users can ask to join in their registration request.
            /// The managers of these groups may then decide on the request. An empty value unsets them.
            #[shown(label = "registration groups", option = "registration-groups", value = Text("GROUPS"))]
            #[stored(string, tag = "42", since = 3, limits = groups(50), permission = Administer)]
            registration_groups: String = String::new(),

            /// Comma-separated groups, by full name or ID, that every new user joins; an empty value unsets them.
            #[shown(label = "default groups", option = "default-groups", value = Text("GROUPS"))]
            // An import creates ten users in one transaction, and each joins all of these groups and their ancestors.
            #[stored(string, tag = "43", since = 3, limits = groups(10), permission = Administer)]
            default_groups: String = String::new(),

            /// The users who must use multi-factor authentication: `nobody`, `administrators`, `roles` (every user with
            /// a role) or `everybody`. On the command line, `none` means `nobody` and `all-users` means `everybody`.
            #[shown(label = "MFA required for", option = "mfa-required-for" | "second-factor-for", value = Text("USERS"))]
            #[stored(int32, tag = "55", since = 3, limits = any, permission = Administer)]
            second_factor_for: MfaRequirement = MfaRequirement::Optional,

            /// Comma-separated groups whose members must also use multi-factor authentication. They are stored by ID,
            /// so renaming a group has no effect.
            #[shown(label = "MFA required in groups", option = "mfa-required-groups" | "second-factor-groups", value = Text("GROUPS"))]
            #[stored(string, tag = "56", since = 3, limits = groups(20), permission = Administer)]
            second_factor_groups: String = String::new(),

            /// Number of days, at most 30, for which users can skip their second factor in a browser that they trust; 0
            /// means never. Lowering it removes all trusted devices.
            #[shown(label = "trusted device days", option = "trusted-device-days", value = Number)]
            #[stored(uint32, tag = "73", since = 4, limits = within(0, 30), permission = Administer)]
            trusted_device_days: u32 = 0,

            /// Number of minutes, at most 60, for which an administrator can view a user's own pages, read-only; 0 means
            /// never.
            #[shown(label = "view as user minutes", option = "view-as-user-minutes", value = Number)]
            #[stored(uint32, tag = "105", since = 4, limits = within(0, 60), permission = Administer)]
            view_as_user_minutes: u32 = 0,

            /// Longest lifetime in seconds of the proxy certificates that /iam/proxycert issues, at most 604800; 0 turns
            /// off the storing and issuing of proxies.
            #[shown(label = "proxy certificate seconds", option = "proxy-certificate-seconds", value = Number)]
            #[stored(uint32, tag = "106", since = 4, limits = within(0, 604_800), permission = Operate)]
            proxy_certificate_seconds: u32 = 0,

            /// Whether users get an email when a certificate is linked to their account or unlinked: true or false.
            #[shown(label = "certificate emails", option = "certificate-emails", value = Switch)]
            #[stored(bool, tag = "107", since = 4, limits = any, permission = Administer)]
            certificate_emails: bool = false,

            /// Whether only administrators may sign in with a password stored in Woad. Passwords checked by a directory
            /// keep working.
            #[shown(label = "passwords for administrators only", option = "passwords-for-administrators-only", value = Switch)]
            #[stored(bool, tag = "57", since = 3, limits = any, permission = Administer)]
            passwords_for_administrators_only: bool = false,

            /// Whether the sign-in page replaces the password form with a link if it shows an identity provider's
            /// button.
            #[shown(label = "password form hidden", option = "hide-password-form", value = Switch)]
            #[stored(bool, tag = "58", since = 3, limits = any, permission = Administer)]
            hide_password_form: bool = false,

            /// Password reset by email: `on` (whenever an SMTP server is configured, as in new realms) or `off`. If empty,
            /// it is offered only if the realm has an email language.
            #[shown(label = "password reset by email", option = "password-reset-by-email", value = Text("MODE"))]
            #[stored(string, tag = "95", since = 4, limits = on_or_off, permission = Administer)]
            password_reset_by_email: String = String::new(),

            /// Number of days after which an account created by registration or invitation expires; 0 means never.
            #[shown(label = "membership days", option = "membership-days", value = Number)]
            // A hundred years: to mean never, use 0.
            #[stored(uint32, tag = "45", since = 3, limits = within(0, 36_525), permission = Administer)]
            membership_days: u32 = 0,

            /// Number of days for which users keep access after their end time, counted from the email that notifies
            /// them; then they are suspended. With 0, the end time takes effect immediately.
            #[shown(label = "grace days after expiry", option = "expiry-grace-days" | "end-grace-days", value = Number)]
            // One year: with a longer grace period, a membership has not really expired.
            #[stored(uint32, tag = "46", since = 3, limits = within(0, 366), permission = Administer)]
            end_grace_days: u32 = 0,

            /// Number of days after which expired accounts are removed, counted from the email that announces it. This
            /// also applies to anything that was suspended for inactivity; 0 means never.
            #[shown(label = "days until removal", option = "removal-days", value = Number)]
            #[stored(uint32, tag = "47", since = 3, limits = within(0, 36_525), permission = Administer)]
            removal_days: u32 = 0,

            /// Number of days of inactivity after which users are warned that their account will be suspended; 0 means
            /// never.
            #[shown(label = "inactive account days", option = "unused-account-days", value = Number)]
            // At least a month, because users take holidays.
            #[stored(uint32, tag = "48", since = 3, limits = zero_or_within(30, 36_525), permission = Administer)]
            unused_account_days: u32 = 0,

            /// Number of days of inactivity after which a client's owners and contacts are warned that it will be
            /// suspended; 0 means never.
            #[shown(label = "inactive client days", option = "unused-client-days", value = Number)]
            #[stored(uint32, tag = "49", since = 3, limits = zero_or_within(30, 36_525), permission = Administer)]
            unused_client_days: u32 = 0,

            /// Email address that is notified of new registration requests and requests to join groups; if empty, the
            /// administrators are notified.
            #[shown(label = "request notification email", option = "requests-email" | "requests-mail", value = Text("ADDRESS"))]
            #[stored(string, tag = "50", since = 2, limits = email_address, permission = Administer)]
            requests_mail: String = String::new(),

            /// Default language of emails, such as de, for users who have not chosen one. If it is set, users are
            /// notified of changes to their account. If empty, these notices are disabled and other emails are in English.
            #[shown(label = "email language", option = "email-language" | "mail-language", value = Text("LANGUAGE"))]
            #[stored(string, tag = "52", since = 2, limits = language, permission = Administer)]
            mail_language: String = String::new(),

            /// Whether reminders, lifecycle warnings and notices wait, as during a trial import. Emails that a user
            /// requests, such as password links, are still sent.
            #[shown(label = "emails on hold", option = "hold-emails", value = Switch)]
            #[stored(bool, tag = "104", since = 4, limits = any, permission = Administer)]
            hold_emails: bool = false,

            /// Profile fields that users are asked for besides their names and email address, such as
            /// affiliation=mandatory phone=optional attribute:orcid=mandatory notes=hidden; if empty, they are asked
            /// why they want to join.
            #[shown(label = "profile fields", option = "profile-fields", value = Text("FIELDS"))]
            #[stored(string, tag = "41", since = 3, limits = profile_fields, permission = Administer)]
            profile_fields: String = String::new(),

            /// Fields that users may edit themselves, such as name, picture, phone or attribute:orcid, or none; if
            /// empty, the default fields.
            #[shown(label = "user-editable fields", option = "editable-fields", value = Text("FIELDS"))]
            #[stored(string, tag = "44", since = 3, limits = editable_fields, permission = Administer)]
            editable_fields: String = String::new(),

            /// Whether the console shows the cluster: each node's role, health and version, and the last backup.
            #[shown(label = "cluster health on dashboard", option = "cluster-health", value = Switch)]
            #[stored(bool, tag = "54", since = 2, limits = any, permission = Operate)]
            cluster_health: bool = false,

            /// The OpenID Federation trust anchors whose members may become clients: the entity ID of each, followed by
            /// its JSON Web Key Set. Without a key set, the keys that the anchor publishes over HTTPS are trusted.
            #[shown(label = "federation trust anchors", option = "federation-anchors", value = Text("ANCHORS"))]
            #[stored(string, tag = "59", since = 3, limits = anchors, permission = Operate)]
            federation_anchors: String = String::new(),

            /// Space-separated trust mark types that these members must all have.
            #[shown(label = "required trust marks", option = "federation-required-marks", value = Text("TYPES"))]
            #[stored(string, tag = "60", since = 3, limits = bounded_text, permission = Operate)]
            federation_required_marks: String = String::new(),

            /// Space-separated entity IDs of the realm's superiors in federations.
            #[shown(label = "federation superiors", option = "federation-authorities", value = Text("URLS"))]
            #[stored(string, tag = "61", since = 3, limits = entity_ids, permission = Operate)]
            federation_authorities: String = String::new(),

            /// Space-separated trust marks that were issued to the realm.
            #[shown(label = "own trust marks", option = "federation-trust-marks", value = Text("JWTS"))]
            #[stored(string, tag = "62", since = 3, limits = trust_marks, permission = Operate)]
            federation_trust_marks: String = String::new(),

            /// Space-separated hosts and URLs from which client ID metadata documents are accepted; if empty, none are.
            /// Removing an entry revokes the tokens of its clients.
            #[shown(label = "client document sources", option = "client-document-sources", value = Text("SOURCES"))]
            #[stored(string, tag = "64", since = 4, limits = document_sources, permission = Operate)]
            client_document_sources: String = String::new(),
        }
    };
}

/// The descriptions of the realm settings, in display order.
pub const REALM_SETTINGS: &[FieldDescriptor] = realm_settings!(describe);
