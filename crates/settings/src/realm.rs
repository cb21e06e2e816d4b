//! The settings of a realm.

use crate::{Field, describe};

/// Calls the macro `$declare` with every setting of realms, in the order in which people read them.
///
/// To add a setting, add it here and use it: the record, the API with its OpenAPI document, and `woadctl` follow.
///
/// - The comment becomes the help text of `woadctl` and the description in the API.
/// - `shown`: the `label` before its value; the `option` of `woadctl realm create` and `update`, with former names after `|`; what
///   the `value` is, a [`Value`](crate::Value).
/// - `stored`: the type and the tag in the realm's record, as in a `.proto` file. Take the next free tag; the compiler refuses one
///   that is taken. A tag and its type never change.
/// - `since`: until the cluster has this level, it can only have its default. Nodes of 0.1 lose values that they don't know, those
///   of 0.2 keep and ignore them. So a new setting has 2, or 3 if it would do harm that some nodes ignore it during an upgrade.
/// - `limits`: a function of `api/domain/identity/src/realms/realm/limits.rs`; `any` where the type alone limits it.
/// - `right`: who may change it. `Administer` for what concerns the organisation's own people and its looks, so that its administrators
///   may; `Operate` for what the safety of the service rests on, or what programs elsewhere rely on.
/// - Last come its name, its type in the domain, and the default of new realms, which has to be the type's zero for a setting that
///   is new: records of before lack it.
#[macro_export]
macro_rules! realm_settings {
    ($declare:ident) => {
        $declare! {
            /// What signs access tokens: ES256 or RS256. A new realm with profile wlcg has RS256, any other ES256.
            #[shown(label = "access token algorithm", option = "access-token-alg", value = Text("ALG"))]
            #[stored(int32, tag = "10", since = 1, limits = any, right = Operate)]
            access_token_alg: SigningAlg = SigningAlg::Es256,

            /// Profile of the tokens of clients that choose none: iam, wlcg, aarc or kc.
            #[shown(label = "profile", option = "default-profile", value = Text("PROFILE"))]
            #[stored(int32, tag = "12", since = 1, limits = any, right = Operate)]
            default_profile: Profile = Profile::Iam,

            /// Lifetime of access tokens of clients that name none.
            #[shown(label = "access token lifetime", option = "access-token-lifetime" | "access-token-seconds", value = Seconds)]
            #[stored(uint32, tag = "16", since = 1, limits = up_to(|all| all.max_access_token_seconds), right = Operate)]
            access_token_seconds: u32 = 3_600,

            /// The longest lifetime that a client's access tokens may have.
            #[shown(label = "longest access token", option = "max-access-token-lifetime" | "max-access-token-seconds", value = Seconds)]
            #[stored(uint32, tag = "17", since = 1, limits = within(1, Settings::MAX_ACCESS_TOKEN), right = Operate)]
            max_access_token_seconds: u32 = 21_600, // the WLCG profile's six hours

            /// Lifetime of refresh tokens of clients that name none.
            #[shown(label = "refresh token lifetime", option = "refresh-token-lifetime" | "refresh-token-seconds", value = Seconds)]
            // 400 days: the longest refresh token of the WLCG profile.
            #[stored(uint32, tag = "23", since = 1, limits = within(1, 34_560_000), right = Operate)]
            refresh_token_seconds: u32 = 2_592_000,

            /// Lifetime of ID tokens of clients that name none.
            #[shown(label = "ID token lifetime", option = "id-token-lifetime" | "id-token-seconds", value = Seconds)]
            // A day: what a client takes from an ID token, it takes at once.
            #[stored(uint32, tag = "24", since = 1, limits = within(1, 86_400), right = Operate)]
            id_token_seconds: u32 = 600,

            /// How long a session lives that nobody uses.
            #[shown(label = "session unused", option = "session-idle" | "session-idle-seconds", value = Seconds)]
            #[stored(uint32, tag = "21", since = 1, limits = up_to(|all| all.session_absolute_seconds), right = Operate)]
            session_idle_seconds: u32 = 1_800,

            /// How long any session lives.
            #[shown(label = "longest session", option = "session-lifetime" | "session-absolute-seconds", value = Seconds)]
            // 30 days: NIST SP 800-63B's longest time between two logins.
            #[stored(uint32, tag = "22", since = 1, limits = within(1, 2_592_000), right = Operate)]
            session_absolute_seconds: u32 = 43_200,

            /// Shortest password, in characters.
            #[shown(label = "shortest password", option = "password-min-length", value = Number)]
            // NIST SP 800-63B: at least 8, and passwords of 64 characters must be possible.
            #[stored(uint32, tag = "19", since = 1, limits = within(8, 64), right = Operate)]
            password_min_length: u32 = 8,

            /// A regular expression that passwords must match as a whole; an empty text unsets.
            #[shown(label = "password pattern", option = "password-pattern", value = Text("REGEX"))]
            #[stored(string, tag = "20", since = 1, limits = password_pattern, right = Operate)]
            password_pattern: String = String::new(),

            /// Whether no two people may have the same e-mail address.
            #[shown(label = "e-mail unique", option = "email-unique", value = Switch)]
            #[stored(bool, tag = "18", since = 1, limits = any, right = Operate)]
            email_unique: bool = true,

            /// How long tokens are issued without a quorum.
            #[shown(label = "grace", option = "grace" | "grace-ms", value = Milliseconds)]
            // A minute: the time in which a suspension may be missed at a cut-off replica.
            #[stored(uint64, tag = "11", since = 1, limits = within(0, 60_000), right = Operate)]
            grace_ms: u64 = 10_000,

            /// Whether access tokens say from when they count.
            #[shown(label = "nbf included", option = "include-nbf", value = Switch)]
            #[stored(bool, tag = "13", since = 1, limits = any, right = Operate)]
            include_nbf: bool = false,

            /// Whether access tokens say when and how a person signed in.
            #[shown(label = "sign-in in access tokens", option = "include-authn-info", value = Switch)]
            #[stored(bool, tag = "25", since = 1, limits = any, right = Operate)]
            include_authn_info: bool = false,

            /// How long before their making access tokens count, for clocks that are behind.
            #[shown(label = "nbf offset", option = "nbf-offset" | "nbf-offset-seconds", value = Seconds)]
            // Ten minutes: more than any sane clock differs.
            #[stored(uint32, tag = "14", since = 1, limits = within(0, 600), right = Operate)]
            nbf_offset_seconds: u32 = 60,

            /// How long the key set may be cached.
            #[shown(label = "key set may be cached", option = "jwks-max-age" | "jwks-max-age-seconds", value = Seconds)]
            // A day: relying parties must learn of a new key within the time it waits before it signs.
            #[stored(uint32, tag = "15", since = 1, limits = within(0, 86_400), right = Operate)]
            jwks_max_age_seconds: u32 = 21_600,

            /// A page where people find help, linked from the login page; an empty text unsets.
            #[shown(label = "help page", option = "support-url", value = Text("URL"))]
            #[stored(string, tag = "26", since = 2, limits = page, right = Administer)]
            support_url: String = String::new(),

            /// An e-mail address that people can ask for help, shown on the login page; an empty text unsets.
            #[shown(label = "help by mail", option = "support-mail", value = Text("ADDRESS"))]
            #[stored(string, tag = "27", since = 2, limits = mail_address, right = Administer)]
            support_mail: String = String::new(),

            /// A page that says what happens with people's data, linked from all pages; an empty text unsets.
            #[shown(label = "privacy policy", option = "privacy-url", value = Text("URL"))]
            #[stored(string, tag = "39", since = 2, limits = page, right = Administer)]
            privacy_url: String = String::new(),

            /// The host name, one of the realm's, where clients prove who they are by a certificate; an empty text unsets.
            #[shown(label = "clients' certificates at", option = "certificate-host", value = Text("HOST[:PORT]"))]
            #[stored(string, tag = "38", since = 2, limits = any, right = Operate)]
            certificate_host: String = String::new(),

            /// Who may register clients besides operators: nobody, people (who are signed in), or anyone.
            #[shown(label = "who registers clients", option = "client-registration", value = Text("WHO"))]
            #[stored(int32, tag = "28", since = 2, limits = any, right = Operate)]
            client_registration: Registrants = Registrants::People,

            /// Scopes that such clients may have besides the usual ones, as storage.read:/; an empty text unsets.
            #[shown(label = "more scopes for these", option = "registration-scopes", value = Text("SCOPES"))]
            #[stored(string, tag = "29", since = 2, limits = registration_scopes, right = Operate)]
            registration_scopes: String = String::new(),

            /// Whose members the realm's people are, as tokens say it: example.org; an empty text: the issuer's host.
            #[shown(label = "people are members of", option = "affiliation-scope", value = Text("NAME"))]
            #[stored(string, tag = "30", since = 2, limits = domain_name, right = Operate)]
            affiliation_scope: String = String::new(),

            /// The beginning of entitlements, such as urn:geant:example.org; an empty text: urn:geant: and the affiliation scope.
            #[shown(label = "entitlements begin with", option = "entitlement-namespace", value = Text("URN"))]
            #[stored(string, tag = "31", since = 2, limits = urn, right = Operate)]
            entitlement_namespace: String = String::new(),

            /// How many requests a client may make in a minute at all nodes together, unless it has a number of its own; 0: any.
            #[shown(label = "a client's requests a minute", option = "client-requests-per-minute", value = Number)]
            #[stored(uint32, tag = "34", since = 2, limits = any, right = Operate)]
            client_requests_per_minute: u32 = 0,

            /// How many tokens about one person there may be in a minute; 0: any number.
            #[shown(label = "a person's tokens a minute", option = "person-tokens-per-minute", value = Number)]
            #[stored(uint32, tag = "35", since = 2, limits = any, right = Operate)]
            person_tokens_per_minute: u32 = 0,

            /// What INDIGO IAM's /scim shows of people beside the usual: authorities, managed-groups, attribute:NAME, label:NAME
            /// or label:PREFIX/NAME; an empty text: nothing.
            #[shown(label = "/scim also shows", option = "scim-include", value = Text("WORDS"))]
            #[stored(string, tag = "36", since = 2, limits = scim_include, right = Operate)]
            scim_include: String = String::new(),

            /// Whether /stats does not tell how many people there are: true or false.
            #[shown(label = "number of people is secret", option = "hide-statistics", value = Switch)]
            #[stored(bool, tag = "37", since = 2, limits = any, right = Operate)]
            hide_statistics: bool = false,

            /// Whether people can apply for an account at /register: off, approval (somebody decides), or open (whoever proves an
            /// e-mail address gets one).
            #[shown(label = "people apply for accounts", option = "registration", value = Text("HOW"))]
            #[stored(int32, tag = "40", since = 3, limits = any, right = Administer)]
            registration: Admission = Admission::Off,

            /// Groups that people can apply to together with their account, by full name or id, between commas. Their managers may
            /// decide then. An empty text unsets.
            #[shown(label = "people apply to groups", option = "registration-groups", value = Text("GROUPS"))]
            #[stored(string, tag = "42", since = 3, limits = groups(50), right = Administer)]
            registration_groups: String = String::new(),

            /// Groups that every new person joins, by full name or id, between commas; an empty text unsets.
            #[shown(label = "everybody joins groups", option = "default-groups", value = Text("GROUPS"))]
            // An import makes ten people in one transaction, each in all of these and in the groups above them.
            #[stored(string, tag = "43", since = 3, limits = groups(10), right = Administer)]
            default_groups: String = String::new(),

            /// Who has to have a second factor: nobody, administrators, roles (everybody who has one) or everybody.
            #[shown(label = "second factor required of", option = "second-factor-for", value = Text("WHOM"))]
            #[stored(int32, tag = "55", since = 3, limits = any, right = Administer)]
            second_factor_for: SecondFactorFor = SecondFactorFor::Nobody,

            /// Groups whose members have to have one as well, between commas. They are kept by id, so that a new name changes nothing.
            #[shown(label = "second factor in groups", option = "second-factor-groups", value = Text("GROUPS"))]
            #[stored(string, tag = "56", since = 3, limits = groups(20), right = Administer)]
            second_factor_groups: String = String::new(),

            /// Whether only administrators sign in with a password that is kept here. Passwords that a directory checks go on.
            #[shown(label = "passwords for administrators only", option = "passwords-for-administrators-only", value = Switch)]
            #[stored(bool, tag = "57", since = 3, limits = any, right = Administer)]
            passwords_for_administrators_only: bool = false,

            /// Whether the sign-in page has a link in place of the form for passwords, where it has a provider's button.
            #[shown(label = "password form hidden", option = "hide-password-form", value = Switch)]
            #[stored(bool, tag = "58", since = 3, limits = any, right = Administer)]
            hide_password_form: bool = false,

            /// After how many days an account ends for which somebody applied, or was invited; 0: never.
            #[shown(label = "days of a membership", option = "membership-days", value = Number)]
            // A hundred years: whoever means never should say so.
            #[stored(uint32, tag = "45", since = 3, limits = within(0, 36_525), right = Administer)]
            membership_days: u32 = 0,

            /// How many days people work on after their end date, from the mail that tells them so; then they are suspended. 0: an end
            /// date acts by itself when it comes.
            #[shown(label = "days of grace after an end date", option = "end-grace-days", value = Number)]
            // A year: a membership that ends later has not ended.
            #[stored(uint32, tag = "46", since = 3, limits = within(0, 366), right = Administer)]
            end_grace_days: u32 = 0,

            /// After how many days accounts are removed whose end date has passed, from the mail that announces it, and so what is
            /// suspended because nobody uses it; 0: never.
            #[shown(label = "days until a removal", option = "removal-days", value = Number)]
            #[stored(uint32, tag = "47", since = 3, limits = within(0, 36_525), right = Administer)]
            removal_days: u32 = 0,

            /// After how many days without use people are warned that their account will be suspended; 0: never.
            #[shown(label = "days until an unused account ends", option = "unused-account-days", value = Number)]
            // A month at least: people take holidays.
            #[stored(uint32, tag = "48", since = 3, limits = zero_or_within(30, 36_525), right = Administer)]
            unused_account_days: u32 = 0,

            /// The same for clients, whose owners and contacts are warned; 0: never.
            #[shown(label = "days until an unused client ends", option = "unused-client-days", value = Number)]
            #[stored(uint32, tag = "49", since = 3, limits = zero_or_within(30, 36_525), right = Administer)]
            unused_client_days: u32 = 0,

            /// The address that is told of new registrations and requests to join groups; an empty text: the administrators.
            #[shown(label = "mail about requests to", option = "requests-mail", value = Text("ADDRESS"))]
            #[stored(string, tag = "50", since = 2, limits = mail_address, right = Administer)]
            requests_mail: String = String::new(),

            /// The language of mails to people who have chosen none, such as de. With one, people are told of changes to their account,
            /// and can have a new password by mail. An empty text: neither, and other mails are in English.
            #[shown(label = "language of mails", option = "mail-language", value = Text("LANGUAGE"))]
            #[stored(string, tag = "52", since = 2, limits = language, right = Administer)]
            mail_language: String = String::new(),

            /// What people are asked for beside names and e-mail address, such as affiliation=mandatory phone=optional
            /// attribute:orcid=mandatory notes=hidden; an empty text: why they want to join.
            #[shown(label = "people are asked for", option = "profile-fields", value = Text("FIELDS"))]
            #[stored(string, tag = "41", since = 3, limits = profile_fields, right = Administer)]
            profile_fields: String = String::new(),

            /// Which fields people change themselves: name, picture, phone, attribute:orcid and the like, or none; an empty text: the
            /// usual ones.
            #[shown(label = "people change themselves", option = "editable-fields", value = Text("FIELDS"))]
            #[stored(string, tag = "44", since = 3, limits = editable_fields, right = Administer)]
            editable_fields: String = String::new(),

            /// Whether whoever looks after the organisation reads on their first page how many nodes of the cluster answer, and how old
            /// the last backup is.
            #[shown(label = "cluster's health on the first page", option = "cluster-health", value = Switch)]
            #[stored(bool, tag = "54", since = 2, limits = any, right = Operate)]
            cluster_health: bool = false,

            /// The trust anchors of OpenID Federation whose members may become clients: each one's entity id, followed by its JSON Web
            /// Key Set. Without that, the keys count that it publishes over https.
            #[shown(label = "federation's trust anchors", option = "federation-anchors", value = Text("ANCHORS"))]
            #[stored(string, tag = "59", since = 3, limits = anchors, right = Operate)]
            federation_anchors: String = String::new(),

            /// The types of trust marks that these members need, all of them, between blanks.
            #[shown(label = "trust marks of clients", option = "federation-required-marks", value = Text("TYPES"))]
            #[stored(string, tag = "60", since = 3, limits = words, right = Operate)]
            federation_required_marks: String = String::new(),

            /// The entity ids of the realm's own superiors in federations, between blanks.
            #[shown(label = "superiors in federations", option = "federation-authorities", value = Text("URLS"))]
            #[stored(string, tag = "61", since = 3, limits = entity_ids, right = Operate)]
            federation_authorities: String = String::new(),

            /// The trust marks that were issued to the realm, between blanks.
            #[shown(label = "own trust marks", option = "federation-trust-marks", value = Text("JWTS"))]
            #[stored(string, tag = "62", since = 3, limits = trust_marks, right = Operate)]
            federation_trust_marks: String = String::new(),
        }
    };
}

/// What people are told of each setting of a realm, in the order in which they read them.
pub const REALM_SETTINGS: &[Field] = realm_settings!(describe);
