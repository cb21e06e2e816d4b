//! The fields of a client that are stored as they are sent.

use crate::{Field, describe};

/// Calls the macro `$declare` with every field of clients that is stored as it is sent. Those of which more is to be said, such as
/// keys, scopes and algorithms, stand in `api/domain/identity/src/clients/client`.
///
/// The words are those of [`realm_settings!`](crate::realm_settings), with two differences: `limits` names functions of
/// `client/limits.rs`, and there is no default. Zero and what is empty mean "not set".
#[macro_export]
macro_rules! client_fields {
    ($declare:ident) => {
        $declare! {
            /// What it is for.
            #[shown(label = "description", option = "description", value = Text("TEXT"))]
            #[stored(string, tag = "2", since = 1, limits = description)]
            client_description: String,

            /// Its home page.
            #[shown(label = "home page", option = "client-uri", value = Text("URL"))]
            #[stored(string, tag = "4", since = 1, limits = page)]
            client_uri: String,

            /// Its terms of service, linked from the consent page.
            #[shown(label = "terms of service", option = "tos-uri", value = Text("URL"))]
            #[stored(string, tag = "5", since = 1, limits = page)]
            tos_uri: String,

            /// Its privacy policy, linked from the consent page.
            #[shown(label = "privacy policy", option = "policy-uri", value = Text("URL"))]
            #[stored(string, tag = "6", since = 1, limits = page)]
            policy_uri: String,

            /// A redirect URI; may repeat.
            #[shown(label = "redirect URIs", option = "redirect-uri", value = Texts("URI"))]
            #[stored(string repeated, tag = "3", since = 1, limits = redirects)]
            redirect_uris: Vec<String>,

            /// Where a browser may be sent after logging out; may repeat.
            #[shown(label = "after logging out", option = "post-logout-redirect-uri", value = Texts("URI"))]
            #[stored(string repeated, tag = "32", since = 1, limits = redirects)]
            post_logout_redirect_uris: Vec<String>,

            /// Where it is told that a person's session has ended (OpenID Connect Back-Channel Logout).
            #[shown(label = "told of logouts at", option = "backchannel-logout-uri", value = Text("URL"))]
            #[stored(string, tag = "78", since = 3, limits = server)]
            backchannel_logout_uri: String,

            /// Lifetime of its access tokens, as 1h; 0 for the realm's.
            #[shown(label = "access token lifetime", option = "access-token-lifetime" | "access-token-seconds", value = Seconds)]
            #[stored(uint32, tag = "14", since = 1, limits = at_most(|realm| realm.max_access_token_seconds))]
            access_token_validity_seconds: u32,

            /// Lifetime of its refresh tokens; 0 for the realm's.
            #[shown(label = "refresh token lifetime", option = "refresh-token-lifetime", value = Seconds)]
            // 400 days: the longest refresh token of the WLCG profile.
            #[stored(uint32, tag = "15", since = 1, limits = at_most(|_| 34_560_000))]
            refresh_token_validity_seconds: u32,

            /// Lifetime of its ID tokens; 0 for the realm's.
            #[shown(label = "ID token lifetime", option = "id-token-lifetime", value = Seconds)]
            #[stored(uint32, tag = "16", since = 1, limits = at_most(|realm| realm.max_access_token_seconds))]
            id_token_validity_seconds: u32,

            /// Lifetime of its device codes; 0 for the usual one.
            #[shown(label = "device code lifetime", option = "device-code-lifetime", value = Seconds)]
            #[stored(uint32, tag = "17", since = 1, limits = at_most(|_| 86_400))]
            device_code_validity_seconds: u32,

            /// The oldest sign-in that it accepts; 0 for any.
            #[shown(label = "oldest sign-in", option = "default-max-age", value = Seconds)]
            #[stored(uint32, tag = "18", since = 1, limits = at_most(|_| 34_560_000))]
            default_max_age: u32,

            /// Whether its ID tokens always say when the person signed in.
            #[shown(label = "tells time of sign-in", option = "require-auth-time", value = Switch)]
            #[stored(bool, tag = "22", since = 1, limits = any)]
            require_auth_time: bool,

            /// Whether a refresh keeps the refresh token.
            #[shown(label = "keeps refresh tokens", option = "reuse-refresh-token", value = Switch)]
            #[stored(bool, tag = "19", since = 1, limits = any)]
            reuse_refresh_token: bool,

            /// Whether a refresh ends earlier access tokens.
            #[shown(label = "refresh ends access tokens", option = "clear-access-tokens-on-refresh", value = Switch)]
            #[stored(bool, tag = "21", since = 1, limits = any)]
            clear_access_tokens_on_refresh: bool,

            /// Whether an exchange may ask for more scopes than the exchanged token has.
            #[shown(label = "exchange adds scopes", option = "up-scoping-enabled", value = Switch)]
            #[stored(bool, tag = "31", since = 1, limits = any)]
            up_scoping_enabled: bool,

            /// Whether its access tokens are those of RFC 9068, with the type `at+jwt` and always an audience.
            #[shown(label = "access tokens of RFC 9068", option = "rfc9068-access-tokens", value = Switch)]
            #[stored(bool, tag = "73", since = 2, limits = any)]
            rfc9068_access_tokens: bool,

            /// How many requests it may make in a minute, at all nodes together; 0: as the realm says.
            #[shown(label = "requests a minute", option = "requests-per-minute", value = Number)]
            #[stored(uint32, tag = "74", since = 2, limits = any)]
            requests_per_minute: u32,

            /// Whether the organisation vouches for it, so that nobody is asked before it learns of them. Not for clients that
            /// registered themselves, or that people registered.
            #[shown(label = "approved for everybody", option = "approved-for-everybody", value = Switch)]
            #[stored(bool, tag = "76", since = 3, limits = any)]
            approved_for_everybody: bool,

            /// Whether it gets tokens only about people who signed in with a second factor.
            #[shown(label = "requires a second factor", option = "require-second-factor", value = Switch)]
            #[stored(bool, tag = "77", since = 3, limits = any)]
            require_second_factor: bool,

            /// Whether it has to push its authorization requests (RFC 9126).
            #[shown(label = "pushes its requests", option = "require-pushed-requests", value = Switch)]
            #[stored(bool, tag = "79", since = 3, limits = any)]
            require_pushed_authorization_requests: bool,

            /// Whether it has to sign its authorization requests (RFC 9101).
            #[shown(label = "signs its requests", option = "require-signed-requests", value = Switch)]
            #[stored(bool, tag = "80", since = 3, limits = any)]
            require_signed_request_object: bool,

            /// Whether it gets only tokens that are bound to a key of its choice (RFC 9449).
            #[shown(label = "tokens bound to a key", option = "dpop-bound", value = Switch)]
            #[stored(bool, tag = "81", since = 3, limits = any)]
            dpop_bound_access_tokens: bool,

            /// Whether its tokens are bound to the certificate of its connection (RFC 8705).
            #[shown(label = "tokens bound to a certificate", option = "certificate-bound", value = Switch)]
            #[stored(bool, tag = "82", since = 3, limits = any)]
            tls_client_certificate_bound_access_tokens: bool,

            /// A host name. Clients with the same one know people by ids that no other client knows; empty: by their own ids.
            #[shown(label = "pairwise subjects of", option = "pairwise-sector", value = Text("HOST"))]
            #[stored(string, tag = "83", since = 3, limits = sector)]
            pairwise_sector: String,

            /// The scopes that its owners chose, separated by spaces. Its tokens for itself have them only while every owner is
            /// active and may have them; an empty text exempts all its scopes.
            #[shown(label = "limited by its owners", option = "owner-scope", value = Text("SCOPES"))]
            #[stored(string, tag = "86", since = 4, limits = any)]
            owner_scope: String,

            /// A field that its owners cannot change; may repeat. Changing a field locks it; an empty text unlocks all.
            #[shown(label = "locked for its owners", option = "locked-field", value = Texts("FIELD"))]
            #[stored(string repeated, tag = "87", since = 4, limits = lockable)]
            locked_fields: Vec<String>,

            /// Another client whose roles its tokens carry when that client is their audience; may repeat. `*` allows all clients,
            /// and an empty text none.
            #[shown(label = "gets the roles of", option = "role-audience", value = Texts("CLIENT"))]
            #[stored(string repeated, tag = "88", since = 4, limits = client_ids)]
            role_audiences: Vec<String>,

            /// Whether it may introspect tokens.
            #[shown(label = "may introspect", option = "allow-introspection", value = Switch)]
            #[stored(bool, tag = "20", since = 1, limits = any)]
            allow_introspection: bool,

            /// Whether it introspects only tokens that name it as their audience.
            #[shown(label = "its audience only", option = "introspect-own-audience-only", value = Switch)]
            #[stored(bool, tag = "50", since = 1, limits = any)]
            introspect_own_audience_only: bool,
        }
    };
}

/// What people are told of each of these fields, in the order in which they read them.
pub const CLIENT_FIELDS: &[Field] = client_fields!(describe);
