//! The catalogue of client settings, each with its effect. A setting that would have no effect on a client is not
//! offered for it.

use woad_identity::client::{AuthMethod, Client, GrantType};
use woad_identity::consent::may_be_remembered;
use woad_identity::token::Profile;

use super::learns::learns;
use super::setting::Of::{self, Field, OtherScopes, Scope};
use super::setting::Setting;
use super::setting::Shape::{Addresses, Document, Line, Lines, Number, One, Span, Tick};

/// A group of settings that share one page.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Part {
    /// The basic settings, with the advanced ones collapsed.
    Itself,
    /// Scopes, grant types and other permissions.
    Access,
    /// Token lifetimes and contents.
    Tokens,
    /// Client authentication.
    Proof,
}

impl Part {
    /// The sections linked from the general page, with their names in the query string.
    pub(super) const OTHERS: [(Self, &'static str, &'static str); 3] = [
        (Self::Access, "access", "applications-part-access"),
        (Self::Tokens, "tokens", "applications-part-tokens"),
        (Self::Proof, "proof", "applications-part-proof"),
    ];

    pub(super) fn by_name(name: &str) -> Self {
        Self::OTHERS.into_iter().find(|(_, known, _)| *known == name).map_or(Self::Itself, |(part, ..)| part)
    }

    pub(super) fn name(self) -> &'static str {
        Self::OTHERS.into_iter().find(|(part, ..)| *part == self).map_or("", |(_, name, _)| name)
    }

    /// Returns the message key for the section's heading.
    pub(super) const fn title(self) -> &'static str {
        match self {
            Self::Itself => "applications-change",
            Self::Access => "applications-part-access",
            Self::Tokens => "applications-part-tokens",
            Self::Proof => "applications-part-proof",
        }
    }

    /// Returns the section's primary and collapsed settings. `vouches` is whether the caller may approve a client on
    /// behalf of the organisation.
    pub(super) fn settings(self, profile: Profile, vouches: bool) -> (Vec<Setting>, Vec<Setting>) {
        match self {
            Self::Itself => (itself().into_iter().chain(knowledge(profile)).collect(), folded(vouches)),
            Self::Access => (access(vouches), Vec::new()),
            Self::Tokens => (tokens(), Vec::new()),
            Self::Proof => (proof(), Vec::new()),
        }
    }
}

macro_rules! settings {
    ($($of:expr, $shape:expr, $label:literal, $hint:literal, $counts:expr;)+) => {
        vec![$(Setting { of: $of, shape: $shape, label: $label, hint: $hint, counts: $counts }),+]
    };
}

fn signs_in(client: &Client) -> bool {
    client.may_use(GrantType::AuthorizationCode)
}

fn asks_people(client: &Client) -> bool {
    signs_in(client) || client.may_use(GrantType::DeviceCode)
}

fn refreshes(client: &Client) -> bool {
    client.may_use(GrantType::RefreshToken)
}

fn has_proof(client: &Client) -> bool {
    client.auth_method().is_ok_and(|method| method != AuthMethod::None)
}

/// Returns whether pre-approval would skip the consent page for any user. A client that can be impersonated always asks
/// for consent.
fn can_be_approved(client: &Client) -> bool {
    let is_sure = |uri: &String| may_be_remembered(client, uri).unwrap_or_default();
    let would_spare = signs_in(client) && !client.dynamically_registered && client.redirect_uris.iter().any(is_sure);
    client.approved_for_everybody || would_spare
}

const fn always(_: &Client) -> bool {
    true
}

fn itself() -> Vec<Setting> {
    settings! {
        Field("client_name"), Line("text"), "client-form-name", "client-form-name-hint", always;
        Field("redirect_uris"), Addresses, "client-form-addresses", "client-form-addresses-hint", signs_in;
    }
}

/// Returns the checkboxes for the user information that the client may receive.
pub(super) fn knowledge(profile: Profile) -> impl Iterator<Item = Setting> {
    let tick = |(scope, label): &(&'static str, &'static str)| Setting {
        of: Scope(scope),
        shape: Tick,
        label,
        hint: "",
        counts: asks_people,
    };
    learns(profile).iter().map(tick)
}

/// Returns the collapsed settings, which usually keep their defaults.
pub(super) fn folded(vouches: bool) -> Vec<Setting> {
    let mut all = settings! {
        Field("approved_for_everybody"), Tick, "applications-everybody", "applications-everybody-hint", can_be_approved;
        Field("require_second_factor"), Tick, "applications-factor", "applications-factor-hint", asks_people;
        Scope("offline_access"), Tick, "applications-stays", "applications-stays-hint", asks_people;
        Field("contacts"), Lines, "client-form-contacts", "client-form-contacts-hint", asks_people;
        Field("client_uri"), Line("url"), "client-form-home", "client-form-home-hint", asks_people;
        Field("policy_uri"), Line("url"), "applications-policy", "applications-policy-hint", asks_people;
        Field("tos_uri"), Line("url"), "applications-terms", "applications-terms-hint", asks_people;
        Field("post_logout_redirect_uris"), Addresses, "applications-signed-out", "applications-signed-out-hint", signs_in;
        Field("backchannel_logout_uri"), Line("url"), "applications-told", "applications-told-hint", signs_in;
        Field("default_max_age"), Span, "applications-max-age", "applications-max-age-hint", signs_in;
    };
    all.retain(|setting| vouches || setting.of != Field("approved_for_everybody"));
    all
}

const NAME_IDS: &[(&str, &str)] = &[
    ("", "applications-saml-asked"),
    ("persistent", "applications-saml-persistent"),
    ("transient", "applications-saml-transient"),
    ("email", "applications-saml-email"),
    ("username", "applications-saml-username"),
];

/// Returns the primary and collapsed settings of a SAML client.
pub(super) fn of_saml(profile: Profile, vouches: bool) -> (Vec<Setting>, Vec<Setting>) {
    let first = settings! {
        Field("client_name"), Line("text"), "client-form-name", "client-form-name-hint", always;
        Field("saml_metadata"), Document, "applications-saml-metadata", "applications-saml-metadata-hint", always;
    };
    let own = settings! {
        Field("saml_name_id"), One(NAME_IDS), "applications-saml-name", "applications-saml-name-hint", always;
        Field("saml_attributes"), Lines, "applications-saml-attributes", "applications-saml-attributes-hint", always;
        Field("saml_encrypt"), Tick, "applications-saml-encrypt", "applications-saml-encrypt-hint", always;
    };
    let of_openid = [Scope("offline_access"), Field("post_logout_redirect_uris"), Field("backchannel_logout_uri")];
    let common = folded(vouches).into_iter().filter(|setting| !of_openid.contains(&setting.of));
    (first.into_iter().chain(knowledge(profile)).collect(), own.into_iter().chain(common).collect())
}

/// Returns the setting for scopes other than those that release user information.
pub(super) fn other_scopes() -> Setting {
    Setting {
        of: OtherScopes,
        shape: Lines,
        label: "applications-scopes",
        hint: "applications-scopes-hint",
        counts: always,
    }
}

fn access(is_administrator: bool) -> Vec<Setting> {
    let grants = settings! {
        Of::Grant(GrantType::AuthorizationCode), Tick, "applications-grant-code", "applications-grant-code-hint", always;
        Of::Grant(GrantType::RefreshToken), Tick, "applications-grant-refresh", "applications-grant-refresh-hint", always;
        Of::Grant(GrantType::DeviceCode), Tick, "applications-grant-device", "applications-grant-device-hint", always;
        Of::Grant(GrantType::ClientCredentials), Tick, "applications-grant-itself", "applications-grant-itself-hint", has_proof;
        Of::Grant(GrantType::TokenExchange), Tick, "applications-grant-exchange", "applications-grant-exchange-hint", always;
        Of::Grant(GrantType::Password), Tick, "applications-grant-password", "applications-grant-password-hint", always;
    };
    let more = settings! {
        Field("up_scoping_enabled"), Tick, "applications-up-scoping", "applications-up-scoping-hint",
            |client| client.may_use(GrantType::TokenExchange);
        Field("allow_introspection"), Tick, "applications-introspection", "applications-introspection-hint", has_proof;
        Field("introspect_own_audience_only"), Tick, "applications-own-audience", "applications-own-audience-hint",
            |client| client.allow_introspection && has_proof(client);
        Field("requests_per_minute"), Number, "applications-rate", "applications-rate-hint", always;
        Field("owner_scope"), Line("text"), "applications-owner-scope", "applications-owner-scope-hint",
            |client| client.dynamically_registered || !client.owner_scope.is_empty();
        Field("locked_fields"), Lines, "applications-locked-fields", "applications-locked-fields-hint",
            |client| !client.locked_fields.is_empty();
    };
    let roles = settings! {
        Field("role_audiences"), Lines, "applications-role-audiences", "applications-role-audiences-hint", always;
    };
    let roles = roles.into_iter().filter(|_| is_administrator);
    [other_scopes()].into_iter().chain(grants).chain(roles).chain(more).collect()
}

/// The signature algorithms that every realm supports.
const SIGNATURES: &[(&str, &str)] =
    &[("RS256", "applications-alg-rs"), ("ES256", "applications-alg-es"), ("PS256", "applications-alg-ps")];

fn tokens() -> Vec<Setting> {
    settings! {
        Field("access_token_validity_seconds"), Span, "applications-access-life", "applications-access-life-hint", always;
        Field("refresh_token_validity_seconds"), Span, "applications-refresh-life", "applications-refresh-life-hint", refreshes;
        Field("id_token_validity_seconds"), Span, "applications-id-life", "applications-id-life-hint", asks_people;
        Field("device_code_validity_seconds"), Span, "applications-device-life", "applications-device-life-hint",
            |client| client.may_use(GrantType::DeviceCode);
        Field("reuse_refresh_token"), Tick, "applications-reuse", "applications-reuse-hint",
            |client| refreshes(client) && has_proof(client);
        Field("clear_access_tokens_on_refresh"), Tick, "applications-clear", "applications-clear-hint", refreshes;
        Field("rfc9068_access_tokens"), Tick, "applications-at-jwt", "applications-at-jwt-hint", always;
        Field("require_auth_time"), Tick, "applications-auth-time", "applications-auth-time-hint", asks_people;
        Field("id_token_signed_response_alg"), One(SIGNATURES), "applications-alg", "applications-alg-hint", asks_people;
    }
}

/// A client with a secret may send it in the header or in the form, whichever of the two methods it is registered for.
const METHODS: &[(&str, &str)] = &[
    ("client_secret_basic", "applications-method-basic"),
    ("client_secret_jwt", "applications-method-secret-jwt"),
    ("private_key_jwt", "applications-method-key"),
    ("none", "applications-method-none"),
];

fn proof() -> Vec<Setting> {
    settings! {
        Field("token_endpoint_auth_method"), One(METHODS), "applications-method", "applications-method-hint", always;
        Field("jwk"), Document, "applications-keys", "applications-keys-hint", always;
        Field("jwks_uri"), Line("url"), "applications-keys-at", "applications-keys-at-hint", always;
        Field("require_pushed_authorization_requests"), Tick, "applications-pushes", "applications-pushes-hint", signs_in;
        Field("require_signed_request_object"), Tick, "applications-signs", "applications-signs-hint", signs_in;
        Field("dpop_bound_access_tokens"), Tick, "applications-dpop", "applications-dpop-hint", always;
        Field("tls_client_certificate_bound_access_tokens"), Tick, "applications-mtls", "applications-mtls-hint", always;
    }
}
