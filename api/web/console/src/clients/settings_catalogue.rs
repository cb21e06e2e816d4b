//! The catalogue of client settings, each with its effect. A setting that would have no effect on a client is not
//! offered for it.

use woad_identity::clients::client::{AuthMethod, Client, GrantType};
use woad_identity::tokens::consent::can_be_remembered;
use woad_identity::tokens::token::JwtProfile;

use super::claim_scopes::scopes_for_profile;
use super::setting::ClientSetting;
use super::setting::SettingInputKind::{Checkbox, Document, Duration, Line, Lines, Number, Origins, Select, Urls};
use super::setting::SettingTarget::{self, Field, OtherScopes, Scope};
use crate::client_form::{PKCE, PKCE_CHOICES};

/// A group of settings that share one page.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum SettingsSection {
    /// The basic settings, with the advanced ones collapsed.
    General,
    /// Scopes, grant types and other permissions.
    Access,
    /// Token lifetimes and contents.
    Tokens,
    /// Client authentication.
    Authentication,
}

impl SettingsSection {
    /// All sections, with their names in the query string and the message keys of their headings.
    pub(super) const ALL: [(Self, &'static str, &'static str); 4] = [
        (Self::General, "", "clients-part-general"),
        (Self::Access, "access", "clients-part-access"),
        (Self::Tokens, "tokens", "clients-part-tokens"),
        (Self::Authentication, "proof", "clients-part-proof"),
    ];

    pub(super) fn from_name(name: &str) -> Self {
        Self::ALL.into_iter().find(|(_, known, _)| *known == name).map_or(Self::General, |(section, ..)| section)
    }

    pub(super) fn name(self) -> &'static str {
        Self::ALL.into_iter().find(|(section, ..)| *section == self).map_or("", |(_, name, _)| name)
    }

    /// Returns the message key for the section's heading.
    pub(super) fn title(self) -> &'static str {
        Self::ALL.into_iter().find(|(section, ..)| *section == self).map_or("", |(.., title)| title)
    }

    /// Returns the section's primary and collapsed settings. `can_preapprove` is whether the caller may approve a
    /// client on behalf of the organisation.
    pub(super) fn settings(
        self,
        profile: JwtProfile,
        can_preapprove: bool,
    ) -> (Vec<ClientSetting>, Vec<ClientSetting>) {
        match self {
            Self::General => (
                general_settings().into_iter().chain(claim_settings(profile)).collect(),
                advanced_settings(can_preapprove),
            ),
            Self::Access => (access_settings(can_preapprove), Vec::new()),
            Self::Tokens => (token_settings(), Vec::new()),
            Self::Authentication => ([authentication_settings(), vec![pkce_setting()]].concat(), Vec::new()),
        }
    }
}

macro_rules! settings {
    ($($target:expr, $kind:expr, $label:literal, $hint:literal, $applies_to:expr;)+) => {
        vec![$(ClientSetting { target: $target, kind: $kind, label: $label, hint: $hint, applies_to: $applies_to }),+]
    };
}

fn uses_code_flow(client: &Client) -> bool {
    client.allows_grant(GrantType::AuthorizationCode)
}

fn has_interactive_grant(client: &Client) -> bool {
    uses_code_flow(client) || client.allows_grant(GrantType::DeviceCode)
}

fn uses_refresh_tokens(client: &Client) -> bool {
    client.allows_grant(GrantType::RefreshToken)
}

fn is_confidential(client: &Client) -> bool {
    client.auth_method().is_ok_and(|method| method != AuthMethod::None)
}

/// Returns whether pre-approval would skip the consent page for any user. A client that can be impersonated always asks
/// for consent.
fn can_be_preapproved(client: &Client) -> bool {
    let is_trusted = |uri: &String| can_be_remembered(client, uri).unwrap_or_default();
    let would_skip_consent = uses_code_flow(client)
        && !client.dynamically_registered
        && client.redirect_uris.iter().chain(&client.forward_auth_origins).any(is_trusted);
    client.approved_for_everybody || would_skip_consent
}

fn has_no_metadata(client: &Client) -> bool {
    client.saml.as_ref().is_some_and(|saml| saml.is_manual)
}

const fn always(_: &Client) -> bool {
    true
}

fn general_settings() -> Vec<ClientSetting> {
    settings! {
        Field("client_name"), Line("text"), "client-form-name", "client-form-name-hint", always;
        Field("client_uri"), Line("url"), "client-form-home", "client-form-home-hint", has_interactive_grant;
        Field("client_description"), Document, "clients-description", "", always;
        Field("redirect_uris"), Urls, "client-form-addresses", "client-form-addresses-hint", uses_code_flow;
        Field("forward_auth_origins"), Origins, "clients-origins", "clients-origins-hint", uses_code_flow;
    }
}

/// Returns the checkboxes for the user information that the client may receive.
pub(super) fn claim_settings(profile: JwtProfile) -> impl Iterator<Item = ClientSetting> {
    let scope_checkbox = |(scope, label): &(&'static str, &'static str)| ClientSetting {
        target: Scope(scope),
        kind: Checkbox,
        label,
        hint: "",
        applies_to: has_interactive_grant,
    };
    scopes_for_profile(profile).iter().map(scope_checkbox)
}

/// Returns the collapsed settings, which usually keep their defaults.
pub(super) fn advanced_settings(can_preapprove: bool) -> Vec<ClientSetting> {
    let mut catalogue = settings! {
        Field("approved_for_everybody"), Checkbox, "clients-all-users", "clients-all-users-hint", can_be_preapproved;
        Field("require_second_factor"), Checkbox, "clients-factor", "clients-factor-hint", has_interactive_grant;
        Scope("offline_access"), Checkbox, "clients-stays", "clients-stays-hint", has_interactive_grant;
        Field("contacts"), Lines, "client-form-contacts", "client-form-contacts-hint", has_interactive_grant;
        Field("policy_uri"), Line("url"), "clients-policy", "clients-policy-hint", has_interactive_grant;
        Field("tos_uri"), Line("url"), "clients-terms", "clients-policy-hint", has_interactive_grant;
        Field("post_logout_redirect_uris"), Urls, "clients-signed-out", "clients-signed-out-hint", uses_code_flow;
        Field("backchannel_logout_uri"), Line("url"), "clients-told", "clients-told-hint", uses_code_flow;
        Field("default_max_age"), Duration, "clients-max-age", "clients-max-age-hint", uses_code_flow;
    };
    catalogue.retain(|setting| can_preapprove || setting.target != Field("approved_for_everybody"));
    catalogue
}

const NAME_IDS: &[(&str, &str)] = &[
    ("", "clients-saml-asked"),
    ("persistent", "clients-saml-persistent"),
    ("transient", "clients-saml-transient"),
    ("email", "clients-saml-email"),
    ("username", "clients-saml-username"),
];

/// Returns the primary and collapsed settings of a SAML client.
pub(super) fn saml_settings(profile: JwtProfile, can_preapprove: bool) -> (Vec<ClientSetting>, Vec<ClientSetting>) {
    let first = settings! {
        Field("client_name"), Line("text"), "client-form-name", "client-form-name-hint", always;
        Field("saml_metadata_url"), Line("url"), "clients-saml-metadata-url", "clients-saml-metadata-url-hint", always;
        Field("saml_metadata"), Document, "clients-saml-metadata", "clients-saml-metadata-hint", always;
        Field("saml_entity_id"), Line("url"), "clients-saml-entity", "clients-saml-entity-hint", has_no_metadata;
        Field("saml_acs_url"), Line("url"), "clients-saml-acs", "", has_no_metadata;
    };
    let saml_only = settings! {
        Field("client_uri"), Line("url"), "client-form-home", "client-form-home-hint", always;
        Field("saml_name_id"), Select(NAME_IDS), "clients-saml-name", "clients-saml-name-hint", always;
        Field("saml_attributes"), Lines, "clients-saml-attributes", "clients-saml-attributes-hint", always;
        Field("saml_encrypt"), Checkbox, "clients-saml-encrypt", "clients-saml-encrypt-hint", always;
        Field("saml_minimum_context"), Checkbox, "clients-saml-minimum", "clients-saml-minimum-hint", always;
    };
    let oidc_only = [Scope("offline_access"), Field("post_logout_redirect_uris"), Field("backchannel_logout_uri")];
    let common = advanced_settings(can_preapprove).into_iter().filter(|setting| !oidc_only.contains(&setting.target));
    (first.into_iter().chain(claim_settings(profile)).collect(), saml_only.into_iter().chain(common).collect())
}

/// Returns the setting for scopes other than those that release user information.
pub(super) fn other_scopes_setting() -> ClientSetting {
    ClientSetting {
        target: OtherScopes,
        kind: Lines,
        label: "clients-scopes",
        hint: "clients-scopes-hint",
        applies_to: always,
    }
}

fn access_settings(is_administrator: bool) -> Vec<ClientSetting> {
    let grants = settings! {
        SettingTarget::Grant(GrantType::AuthorizationCode), Checkbox, "clients-grant-code", "clients-grant-code-hint", always;
        SettingTarget::Grant(GrantType::RefreshToken), Checkbox, "clients-grant-refresh", "clients-grant-refresh-hint", always;
        SettingTarget::Grant(GrantType::DeviceCode), Checkbox, "clients-grant-device", "clients-grant-device-hint", always;
        SettingTarget::Grant(GrantType::ClientCredentials), Checkbox, "clients-grant-itself", "clients-grant-itself-hint", is_confidential;
        SettingTarget::Grant(GrantType::TokenExchange), Checkbox, "clients-grant-exchange", "clients-grant-exchange-hint", always;
        SettingTarget::Grant(GrantType::Password), Checkbox, "clients-grant-password", "clients-grant-password-hint", always;
    };
    let other_settings = settings! {
        Field("up_scoping_enabled"), Checkbox, "clients-up-scoping", "clients-up-scoping-hint",
            |client| client.allows_grant(GrantType::TokenExchange);
        Field("allow_introspection"), Checkbox, "clients-introspection", "clients-introspection-hint", is_confidential;
        Field("introspect_own_audience_only"), Checkbox, "clients-own-audience", "clients-own-audience-hint",
            |client| client.allow_introspection && is_confidential(client);
        Field("requests_per_minute"), Number, "clients-rate", "clients-rate-hint", always;
        Field("owner_scope"), Line("text"), "clients-owner-scope", "clients-owner-scope-hint",
            |client| client.dynamically_registered || !client.owner_scope.is_empty();
        Field("locked_fields"), Lines, "clients-locked-fields", "clients-locked-fields-hint",
            |client| !client.locked_fields.is_empty();
    };
    let roles = settings! {
        Field("role_audiences"), Lines, "clients-role-audiences", "clients-role-audiences-hint", always;
    };
    let roles = roles.into_iter().filter(|_| is_administrator);
    let staleness = settings! {
        Field("max_staleness_seconds"), Duration, "clients-staleness", "clients-staleness-hint",
            |client| client.max_staleness_seconds != 0
                || (is_confidential(client)
                    && (client.allow_introspection || client.allows_grant(GrantType::ClientCredentials)));
    };
    let staleness = staleness.into_iter().filter(|_| is_administrator);
    [other_scopes_setting()].into_iter().chain(grants).chain(roles).chain(other_settings).chain(staleness).collect()
}

/// The signature algorithms that every realm supports.
const SIGNATURES: &[(&str, &str)] =
    &[("RS256", "clients-alg-rs"), ("ES256", "clients-alg-es"), ("PS256", "clients-alg-ps")];

fn token_settings() -> Vec<ClientSetting> {
    settings! {
        Field("access_token_validity_seconds"), Duration, "clients-access-life", "clients-lifetime-hint", always;
        Field("refresh_token_validity_seconds"), Duration, "clients-refresh-life", "clients-lifetime-hint", uses_refresh_tokens;
        Field("id_token_validity_seconds"), Duration, "clients-id-life", "clients-lifetime-hint", has_interactive_grant;
        Field("device_code_validity_seconds"), Duration, "clients-device-life", "clients-lifetime-hint",
            |client| client.allows_grant(GrantType::DeviceCode);
        Field("default_audiences"), Lines, "clients-audiences", "clients-audiences-hint", always;
        Field("scope_audiences"), Lines, "clients-scope-audiences", "clients-scope-audiences-hint", always;
        Field("default_scope"), Line("text"), "clients-default-scope", "clients-default-scope-hint", always;
        Field("keycloak_claims"), Checkbox, "clients-keycloak-claims", "clients-keycloak-claims-hint", always;
        Field("reuse_refresh_token"), Checkbox, "clients-reuse", "clients-reuse-hint",
            |client| uses_refresh_tokens(client) && is_confidential(client);
        Field("clear_access_tokens_on_refresh"), Checkbox, "clients-clear", "clients-clear-hint", uses_refresh_tokens;
        Field("rfc9068_access_tokens"), Checkbox, "clients-at-jwt", "clients-at-jwt-hint", always;
        Field("require_auth_time"), Checkbox, "clients-auth-time", "clients-auth-time-hint", has_interactive_grant;
        Field("id_token_signed_response_alg"), Select(SIGNATURES), "clients-alg", "clients-alg-hint", has_interactive_grant;
    }
}

/// A client with a secret may send it in the header or in the form, whichever of the two methods it is registered for.
const METHODS: &[(&str, &str)] = &[
    ("client_secret_basic", "clients-method-basic"),
    ("client_secret_jwt", "clients-method-secret-jwt"),
    ("private_key_jwt", "clients-method-key"),
    ("workload_identity", "clients-workload"),
    ("none", "clients-method-none"),
];

/// Returns the setting that requires PKCE. Public clients always need it.
fn pkce_setting() -> ClientSetting {
    ClientSetting {
        target: Field(PKCE),
        kind: Select(&PKCE_CHOICES),
        label: "clients-pkce",
        hint: "clients-pkce-hint",
        applies_to: |client| uses_code_flow(client) && is_confidential(client),
    }
}

fn authentication_settings() -> Vec<ClientSetting> {
    settings! {
        Field("token_endpoint_auth_method"), Select(METHODS), "clients-method", "clients-method-hint", always;
        Field("jwk"), Document, "clients-keys", "clients-keys-hint", always;
        Field("jwks_uri"), Line("url"), "clients-keys-at", "clients-keys-at-hint", always;
        Field("workload_issuer"), Line("url"), "clients-workload-issuer", "clients-workload-issuer-hint", always;
        Field("workload_claims"), Lines, "clients-workload-claims", "clients-workload-claims-hint", always;
        Field("require_pushed_authorization_requests"), Checkbox, "clients-pushes", "clients-pushes-hint", uses_code_flow;
        Field("require_signed_request_object"), Checkbox, "clients-signs", "clients-signs-hint", uses_code_flow;
        Field("dpop_bound_access_tokens"), Checkbox, "clients-dpop", "clients-dpop-hint", always;
        Field("tls_client_certificate_bound_access_tokens"), Checkbox, "clients-mtls", "clients-mtls-hint", always;
    }
}
