//! The client fields that are stored exactly as they are sent.

use crate::{FieldDescriptor, describe};

/// Invokes the macro `$declare` with every client field that is stored exactly as it is sent. Fields that need more
/// handling, such as keys, scopes and algorithms, are in `api/domain/identity/src/clients/client`.
///
/// The syntax is that of [`realm_settings!`](crate::realm_settings), with two differences: `limits` refers to functions
/// in `client/field_validators.rs`, and there is no default. Zero and empty values mean "not set".
#[macro_export]
macro_rules! client_fields {
    ($declare:ident) => {
        $declare! {
            /// A description of the client's purpose.
            #[shown(label = "description", option = "description", value = Text("TEXT"))]
            #[stored(string, tag = "2", since = 1, limits = description)]
            client_description: String,

            /// URL of the client's home page.
            #[shown(label = "home page", option = "client-uri", value = Text("URL"))]
            #[stored(string, tag = "4", since = 1, limits = page)]
            client_uri: String,

            /// URL of the client's terms of service, linked from the consent page.
            #[shown(label = "terms of service", option = "tos-uri", value = Text("URL"))]
            #[stored(string, tag = "5", since = 1, limits = page)]
            tos_uri: String,

            /// URL of the client's privacy policy, linked from the consent page.
            #[shown(label = "privacy policy", option = "policy-uri", value = Text("URL"))]
            #[stored(string, tag = "6", since = 1, limits = page)]
            policy_uri: String,

            /// An allowed redirect URI; can be repeated.
            #[shown(label = "redirect URIs", option = "redirect-uri", value = Texts("URI"))]
            #[stored(string repeated, tag = "3", since = 1, limits = redirects)]
            redirect_uris: Vec<String>,

            /// An allowed redirect URI after sign-out; can be repeated.
            #[shown(label = "post-logout redirect URIs", option = "post-logout-redirect-uri", value = Texts("URI"))]
            #[stored(string repeated, tag = "32", since = 1, limits = redirects)]
            post_logout_redirect_uris: Vec<String>,

            /// URL that is notified when a user's session ends (OpenID Connect Back-Channel Logout).
            #[shown(label = "back-channel logout URI", option = "backchannel-logout-uri", value = Text("URL"))]
            #[stored(string, tag = "78", since = 3, limits = server)]
            backchannel_logout_uri: String,

            /// Lifetime of the client's access tokens, such as 1h; 0 uses the realm's default.
            #[shown(label = "access token lifetime", option = "access-token-lifetime" | "access-token-seconds", value = Seconds)]
            #[stored(uint32, tag = "14", since = 1, limits = at_most(|realm| realm.max_access_token_seconds))]
            access_token_validity_seconds: u32,

            /// Lifetime of the client's refresh tokens; 0 uses the realm's default.
            #[shown(label = "refresh token lifetime", option = "refresh-token-lifetime", value = Seconds)]
            // 400 days: the maximum refresh token lifetime in the WLCG profile.
            #[stored(uint32, tag = "15", since = 1, limits = at_most(|_| 34_560_000))]
            refresh_token_validity_seconds: u32,

            /// Lifetime of the client's ID tokens; 0 uses the realm's default.
            #[shown(label = "ID token lifetime", option = "id-token-lifetime", value = Seconds)]
            #[stored(uint32, tag = "16", since = 1, limits = at_most(|realm| realm.max_access_token_seconds))]
            id_token_validity_seconds: u32,

            /// Lifetime of the client's device codes; 0 uses the default.
            #[shown(label = "device code lifetime", option = "device-code-lifetime", value = Seconds)]
            #[stored(uint32, tag = "17", since = 1, limits = at_most(|_| 86_400))]
            device_code_validity_seconds: u32,

            /// Maximum age of a sign-in that the client accepts; 0 means no limit.
            #[shown(label = "default max age", option = "default-max-age", value = Seconds)]
            #[stored(uint32, tag = "18", since = 1, limits = at_most(|_| 34_560_000))]
            default_max_age: u32,

            /// Whether the client's ID tokens always include the time at which the user signed in.
            #[shown(label = "requires auth_time", option = "require-auth-time", value = Switch)]
            #[stored(bool, tag = "22", since = 1, limits = any)]
            require_auth_time: bool,

            /// Whether a refresh keeps the same refresh token instead of rotating it.
            #[shown(label = "reuses refresh tokens", option = "reuse-refresh-token", value = Switch)]
            #[stored(bool, tag = "19", since = 1, limits = any)]
            reuse_refresh_token: bool,

            /// Whether a refresh revokes earlier access tokens.
            #[shown(label = "refresh revokes access tokens", option = "clear-access-tokens-on-refresh", value = Switch)]
            #[stored(bool, tag = "21", since = 1, limits = any)]
            clear_access_tokens_on_refresh: bool,

            /// Whether a token exchange may request more scopes than the exchanged token has.
            #[shown(label = "exchange can add scopes", option = "up-scoping-enabled", value = Switch)]
            #[stored(bool, tag = "31", since = 1, limits = any)]
            up_scoping_enabled: bool,

            /// Whether the client's access tokens follow RFC 9068: they have the type `at+jwt` and always include an
            /// audience.
            #[shown(label = "RFC 9068 access tokens", option = "rfc9068-access-tokens", value = Switch)]
            #[stored(bool, tag = "73", since = 2, limits = any)]
            rfc9068_access_tokens: bool,

            /// Maximum number of requests per minute from the client, across all nodes; 0 uses the realm's limit.
            #[shown(label = "requests per minute", option = "requests-per-minute", value = Number)]
            #[stored(uint32, tag = "74", since = 2, limits = any)]
            requests_per_minute: u32,

            /// Whether the organisation pre-approves the client, so that users are not asked for consent. Not available
            /// for clients that registered themselves or were registered by users.
            #[shown(label = "approved for all users", option = "approved-for-all-users" | "approved-for-everybody", value = Switch)]
            #[stored(bool, tag = "76", since = 3, limits = any)]
            approved_for_everybody: bool,

            /// Whether only the members of the access groups and the holders of the access roles may use the client.
            /// With neither, no user may.
            #[shown(label = "access restricted", option = "restrict-access", value = Switch)]
            #[stored(bool, tag = "90", since = 4, limits = any)]
            restrict_access: bool,

            /// A group whose members may use the client if access is restricted; can be repeated. An empty value
            /// removes all groups.
            #[shown(label = "access groups", option = "access-group", value = Texts("GROUP"))]
            #[stored(string repeated, tag = "91", since = 4, limits = access_list)]
            access_groups: Vec<String>,

            /// A role of the client whose holders may use it if access is restricted; can be repeated. An empty value
            /// removes all roles.
            #[shown(label = "access roles", option = "access-role", value = Texts("ROLE"))]
            #[stored(string repeated, tag = "92", since = 4, limits = access_list)]
            access_roles: Vec<String>,

            /// The origin of an application that a reverse proxy protects with forward authentication, such as
            /// `https://app.example.org`; can be repeated. An empty value removes all origins.
            #[shown(label = "forward auth origins", option = "forward-auth-origin", value = Texts("ORIGIN"))]
            #[stored(string repeated, tag = "93", since = 4, limits = origins)]
            forward_auth_origins: Vec<String>,

            /// Whether the client gets tokens only for users who signed in with a second factor.
            #[shown(label = "requires MFA", option = "require-mfa" | "require-second-factor", value = Switch)]
            #[stored(bool, tag = "77", since = 3, limits = any)]
            require_second_factor: bool,

            /// Whether the client must use pushed authorization requests (RFC 9126).
            #[shown(label = "requires pushed requests", option = "require-pushed-requests", value = Switch)]
            #[stored(bool, tag = "79", since = 3, limits = any)]
            require_pushed_authorization_requests: bool,

            /// Whether the client must sign its authorization requests (RFC 9101).
            #[shown(label = "requires signed requests", option = "require-signed-requests", value = Switch)]
            #[stored(bool, tag = "80", since = 3, limits = any)]
            require_signed_request_object: bool,

            /// Whether the client gets only sender-constrained tokens, bound to a key of its choice (RFC 9449).
            #[shown(label = "DPoP-bound tokens", option = "dpop-bound", value = Switch)]
            #[stored(bool, tag = "81", since = 3, limits = any)]
            dpop_bound_access_tokens: bool,

            /// Whether the client's tokens are bound to its TLS client certificate (RFC 8705).
            #[shown(label = "certificate-bound tokens", option = "certificate-bound", value = Switch)]
            #[stored(bool, tag = "82", since = 3, limits = any)]
            tls_client_certificate_bound_access_tokens: bool,

            /// Whether the client's DPoP proofs must contain a nonce from this server (RFC 9449 §8).
            #[shown(label = "requires DPoP nonce", option = "require-dpop-nonce", value = Switch)]
            #[stored(bool, tag = "97", since = 4, limits = any)]
            require_dpop_nonce: bool,

            /// Whether the client must follow the FAPI 2.0 Security Profile. This also sets the fields that the
            /// profile requires.
            #[shown(label = "FAPI 2.0", option = "fapi2", value = Switch)]
            #[stored(bool, tag = "98", since = 4, limits = any)]
            fapi2: bool,

            /// Name of the workload issuer whose tokens authenticate the client, in place of a secret.
            #[shown(label = "workload issuer", option = "workload-issuer", value = Text("NAME"))]
            #[stored(string, tag = "99", since = 4, limits = any)]
            workload_issuer: String,

            /// A claim that the workload's token must have, with its exact value; can be repeated.
            #[shown(label = "workload claims", option = "workload-claim", value = Texts("CLAIM=VALUE"))]
            #[stored(string repeated, tag = "100", since = 4, limits = any)]
            workload_claims: Vec<String>,

            /// An audience of the client's access tokens if it requests none; can be repeated. An empty value removes
            /// all default audiences.
            #[shown(label = "default audiences", option = "default-audience", value = Texts("AUDIENCE"))]
            #[stored(string repeated, tag = "101", since = 4, limits = audiences)]
            default_audiences: Vec<String>,

            /// A further default audience, which applies only to tokens with this scope; can be repeated. An empty
            /// value removes all scope audiences.
            #[shown(label = "scope audiences", option = "scope-audience", value = Texts("SCOPE=AUDIENCE"))]
            #[stored(string repeated, tag = "103", since = 4, limits = scope_audiences)]
            scope_audiences: Vec<String>,

            /// Space-separated scopes of the client that are added to each of its requests. If empty, a request
            /// without scopes gets all scopes of the client.
            #[shown(label = "default scopes", option = "default-scope", value = Text("SCOPES"))]
            #[stored(string, tag = "104", since = 4, limits = scopes)]
            default_scope: String,

            /// Whether the client's tokens have Keycloak's standard claims, whatever the realm's token profile is.
            #[shown(label = "Keycloak claims", option = "keycloak-claims", value = Switch)]
            #[stored(bool, tag = "105", since = 4, limits = any)]
            keycloak_claims: bool,

            /// Host name of the sector for pairwise subject identifiers. Clients in the same sector see user IDs that
            /// no other client sees; if empty, the client sees the users' own IDs.
            #[shown(label = "pairwise sector", option = "pairwise-sector", value = Text("HOST"))]
            #[stored(string, tag = "83", since = 3, limits = sector)]
            pairwise_sector: String,

            /// Space-separated scopes that the client's owners chose. Tokens that the client gets for itself include
            /// them only while every owner is active and allowed to have them. An empty value exempts all of the
            /// client's scopes.
            #[shown(label = "owner-limited scopes", option = "owner-scope", value = Text("SCOPES"))]
            #[stored(string, tag = "86", since = 4, limits = any)]
            owner_scope: String,

            /// A field that the client's owners cannot change; can be repeated. Changing a field locks it; an empty
            /// value unlocks all fields.
            #[shown(label = "locked fields", option = "locked-field", value = Texts("FIELD"))]
            #[stored(string repeated, tag = "87", since = 4, limits = lockable)]
            locked_fields: Vec<String>,

            /// Another client whose roles are included in this client's tokens when that client is their audience; can
            /// be repeated. `*` allows all clients, and an empty value allows none.
            #[shown(label = "role audiences", option = "role-audience", value = Texts("CLIENT"))]
            #[stored(string repeated, tag = "88", since = 4, limits = client_ids)]
            role_audiences: Vec<String>,

            /// Whether the client may introspect tokens.
            #[shown(label = "may introspect", option = "allow-introspection", value = Switch)]
            #[stored(bool, tag = "20", since = 1, limits = any)]
            allow_introspection: bool,

            /// Whether the client may introspect only tokens that have it as their audience.
            #[shown(label = "introspects own audience only", option = "introspect-own-audience-only", value = Switch)]
            #[stored(bool, tag = "50", since = 1, limits = any)]
            introspect_own_audience_only: bool,

            /// Maximum age of the data from which a node may answer the client's introspection and policy decision
            /// requests, up to 5m. A revocation can be missed for that long; 0 always uses current data.
            #[shown(label = "max staleness", option = "max-staleness", value = Seconds)]
            #[stored(uint32, tag = "106", since = 4, limits = staleness_limit())]
            max_staleness_seconds: u32,
        }
    };
}

/// The descriptions of the client fields, in display order.
pub const CLIENT_FIELDS: &[FieldDescriptor] = client_fields!(describe);
