//! The fields that can be set when a client is created or updated, and their validation.

use raft_store_core::{AbortError, ClusterLevel};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::field_enums::{AuthMethod, CodeChallengeMethod, GrantType, IdTokenAlg, ResponseType};
use super::field_validators::{
    MAX_LIST, access_list, any, at_most, audiences, client_ids, description, lockable, page, redirects,
    scope_audiences, scopes, sector, server, staleness_limit,
};
use super::forward_auth::origins;
use super::record::Client;
use super::{key_set, role_audiences, secret, uris, workload_binding};
use crate::domain_error::{ClassifiedError, ErrorClass};
use crate::json::given;
use crate::realms::realm::Realm;
use crate::text;
use crate::tokens::scope::{ScopeList, canonicalise};

/// The cluster level from which ID tokens can be signed with algorithms other than RS256 and ES256. Older nodes cannot
/// read such a client.
pub(crate) const ID_TOKEN_ALGS_SINCE: ClusterLevel = ClusterLevel(2);
/// The cluster level from which userinfo responses can be signed. Clients that expect a signature reject an older
/// node's plain response.
pub(crate) const SIGNED_USERINFO_SINCE: ClusterLevel = ClusterLevel::RELEASE_0_3;
/// Maximum length of a client's name.
const MAX_NAME_CHARS: usize = 256;
/// Maximum size of an inline key set.
const MAX_JWK_BYTES: usize = 8 * 1024;
/// Maximum length of a contact, which is that of an email address (RFC 5321).
const MAX_CONTACT_CHARS: usize = 254;
/// Maximum total size of a client's scopes, which are read on every token request.
const MAX_SCOPE_BYTES: usize = 64 * 1024;
const ID_TOKEN_ALG: &str = "id_token_signed_response_alg";
const USERINFO_ALG: &str = "userinfo_signed_response_alg";
const FINALISE_FIRST: &str = "cannot be set until the cluster's upgrade is finalised: run `woadctl upgrade finalise`";

/// A field has an invalid value. The error names the field and never the value.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("invalid {field}: {reason}")]
pub struct InvalidClientError {
    /// INDIGO IAM's name for the field.
    pub field: &'static str,
    /// The requirement that the value violates.
    pub reason: &'static str,
}

impl InvalidClientError {
    pub(crate) const LOCKED: &str = "is locked by an administrator: send the current value, or omit it";
    pub(crate) const LAST_OWNER_SCOPE: &str = "only an administrator can remove this client's last owner-chosen scope";
    pub(crate) const OUTSIDE_SECTOR: &str = "must use https and the host of the client's pairwise sector";
    pub(super) const NO_CERTIFICATE_HOST: &str =
        "this method is not available until the realm has a certificate_host, where clients present certificates";
    pub(super) const UNKNOWN_WORKLOAD_ISSUER: &str =
        "must be the name of a workload issuer: see woadctl workload-issuer list";
    pub(super) const NEEDED_BY_CLAIMS: &str = "the client's custom claims realm_access, resource_access or roles need it: delete them first, in a change of its own";

    /// Whether the value is well-formed, but only an administrator can set it.
    #[must_use]
    pub fn needs_administrator(&self) -> bool {
        [Self::LOCKED, Self::LAST_OWNER_SCOPE, Self::OUTSIDE_SECTOR].contains(&self.reason)
    }
}

impl ClassifiedError for InvalidClientError {
    fn kind(&self) -> (ErrorClass, &'static str) {
        (ErrorClass::Invalid, "invalid-client")
    }

    fn field(&self) -> Option<&'static str> {
        Some(self.field)
    }

    fn depends_on_other_record(&self) -> bool {
        [Self::NO_CERTIFICATE_HOST, Self::UNKNOWN_WORKLOAD_ISSUER, Self::NEEDED_BY_CLAIMS].contains(&self.reason)
    }
}

// `woad_settings::client_fields!` below calls this with every entry of its list.
macro_rules! declare {
    ($(
        $(#[doc = $help:tt])+
        #[shown($($_shown:tt)+)]
        #[stored($_kind:ident $($_repeated:ident)?, tag = $_tag:tt, since = $since:tt, limits = $limits:expr)]
        $name:ident: $type:ty,
    )*) => {
        /// The client fields to set, under INDIGO IAM's names. Omitted fields are unchanged. An empty string, an empty
        /// list or zero unsets a field; null is rejected because it could mean either.
        #[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
        #[serde(deny_unknown_fields, default)]
        #[expect(missing_docs, reason = "the fields are documented on `Client`")]
        pub struct ClientPatch {
            #[serde(deserialize_with = "given")]
            pub client_name: Option<String>,
            #[serde(deserialize_with = "given")]
            pub jwks_uri: Option<String>,
            #[serde(deserialize_with = "given")]
            pub jwk: Option<String>,
            #[serde(deserialize_with = "given")]
            pub contacts: Option<Vec<String>>,
            #[serde(deserialize_with = "given")]
            pub grant_types: Option<Vec<String>>,
            #[serde(deserialize_with = "given")]
            pub response_types: Option<Vec<String>>,
            #[serde(deserialize_with = "given")]
            pub token_endpoint_auth_method: Option<String>,
            #[serde(deserialize_with = "given")]
            pub scope: Option<String>,
            #[serde(deserialize_with = "given")]
            pub code_challenge_method: Option<String>,
            #[serde(deserialize_with = "given")]
            pub id_token_signed_response_alg: Option<String>,
            #[serde(deserialize_with = "given")]
            pub userinfo_signed_response_alg: Option<String>,
            #[serde(deserialize_with = "given")]
            pub token_endpoint_auth_signing_alg: Option<String>,
            #[serde(deserialize_with = "given")]
            pub tls_client_auth_subject_dn: Option<String>,
            #[serde(deserialize_with = "given")]
            pub tls_client_auth_san_dns: Option<String>,
            #[serde(deserialize_with = "given")]
            pub tls_client_auth_san_uri: Option<String>,
            #[serde(deserialize_with = "given")]
            pub tls_client_auth_san_ip: Option<String>,
            #[serde(deserialize_with = "given")]
            pub tls_client_auth_san_email: Option<String>,
            #[serde(deserialize_with = "given", skip_serializing_if = "Option::is_none")]
            pub saml_metadata: Option<String>,
            /// The https URL from which the SAML metadata is fetched now, unless it is given too, and then every hour.
            #[serde(deserialize_with = "given", skip_serializing_if = "Option::is_none")]
            pub saml_metadata_url: Option<String>,
            /// The entity ID of a SAML application that has no metadata.
            #[serde(deserialize_with = "given", skip_serializing_if = "Option::is_none")]
            pub saml_entity_id: Option<String>,
            /// The URL at which a SAML application that has no metadata receives responses.
            #[serde(deserialize_with = "given", skip_serializing_if = "Option::is_none")]
            pub saml_acs_url: Option<String>,
            #[serde(deserialize_with = "given", skip_serializing_if = "Option::is_none")]
            pub saml_name_id: Option<String>,
            #[serde(deserialize_with = "given", skip_serializing_if = "Option::is_none")]
            pub saml_attributes: Option<Vec<String>>,
            #[serde(deserialize_with = "given", skip_serializing_if = "Option::is_none")]
            pub saml_encrypt: Option<bool>,
            #[serde(deserialize_with = "given", skip_serializing_if = "Option::is_none")]
            pub saml_minimum_context: Option<bool>,
            /// The text of a client ID metadata document, which supplies omitted fields and is not stored itself.
            #[serde(deserialize_with = "given", skip_serializing_if = "Option::is_none")]
            pub metadata_document: Option<String>,
            /// Whether `role_audiences` and `access_roles` may list clients and roles that do not exist yet, as in a
            /// file that creates them later.
            #[serde(skip)]
            pub allows_forward_references: bool,
            /// Whether the caller sends only the fields that an administrator chose, and not a whole object. They then
            /// override the client's metadata document even if their values do not change.
            #[serde(skip)]
            pub locks_named_fields: bool,
            /// Whether an omitted `backchannel_logout_uri` follows the SAML metadata even if it was set by hand before.
            #[serde(skip)]
            pub resets_saml_logout_uri: bool,
            /// Whether `saml_metadata` came from the application's server, and no administrator has seen it.
            #[serde(skip)]
            pub is_saml_metadata_fetched: bool,
            $(
                $(#[doc = $help])+
                #[serde(deserialize_with = "given")]
                pub $name: Option<$type>,
            )*
        }

        impl ClientPatch {
            /// Sets the fields that are stored as they are sent.
            fn copy_declared(&self, row: &mut Client) {
                $(set(&mut row.$name, self.$name.as_ref());)*
            }
        }

        /// Checks the fields that are stored as they are sent.
        fn check_declared(row: &Client, realm: &Realm, level: ClusterLevel) -> Result<(), InvalidClientError> {
            $(
                $limits(&row.$name, realm).or_else(|reason| invalid(stringify!($name), reason))?;
                // Older nodes would treat the client as if the field were not set.
                if level < ClusterLevel($since) && row.$name != <$type>::default() {
                    return invalid(stringify!($name), FINALISE_FIRST);
                }
            )*
            Ok(())
        }
    };
}
woad_settings::client_fields!(declare);

const fn invalid<T>(field: &'static str, reason: &'static str) -> Result<T, InvalidClientError> {
    Err(InvalidClientError { field, reason })
}

fn set<T: Clone>(to: &mut T, from: Option<&T>) {
    if let Some(value) = from {
        value.clone_into(to);
    }
}

impl ClientPatch {
    /// Applies the patch and validates the whole record. After an error, `row` must not be used.
    ///
    /// # Errors
    /// Inner error: the first invalid field. Outer error: when the record is corrupt.
    pub(super) fn apply(
        &self,
        row: &mut Client,
        realm: &Realm,
        level: ClusterLevel,
    ) -> Result<Result<(), InvalidClientError>, AbortError> {
        let previous_jwks_uri = row.jwks_uri.clone();
        self.copy_plain_fields(row);
        // Earlier releases accepted URIs that no node fetches from. A client that has one can still change its other
        // fields.
        if row.jwks_uri != previous_jwks_uri && !row.jwks_uri.is_empty() && !uris::is_fetchable(&row.jwks_uri) {
            return Ok(Err(InvalidClientError {
                field: "jwks_uri",
                reason: "must be an https URL of at most 2048 bytes",
            }));
        }
        if let Err(error) = self
            .set_enum_fields(row)
            .and_then(|()| self.set_saml(row, level))
            .and_then(|()| self.set_scope(row, realm))
            .and_then(|()| self.end_legacy_role_access(row, level))
            .and_then(|()| validate_record(self, row, realm, level))
        {
            return Ok(Err(error));
        }
        if level < SIGNED_USERINFO_SINCE && row.userinfo_signed_response_alg != 0 {
            return Ok(invalid(USERINFO_ALG, FINALISE_FIRST));
        }
        if let Err(error) = self.set_authentication(row, realm, level)? {
            return Ok(Err(error));
        }
        if let Err(error) = self.enforce_fapi(row)?.and(workload_binding::validate_client(self, row)) {
            return Ok(Err(error));
        }
        let algs = [
            (ID_TOKEN_ALG, self.id_token_signed_response_alg.as_ref().map(|_| row.id_token_alg(realm)).transpose()?),
            (USERINFO_ALG, self.userinfo_signed_response_alg.as_ref().and(row.userinfo_alg()?)),
        ];
        for (field, alg) in algs.into_iter().filter_map(|(field, alg)| Some((field, alg?))) {
            if let Err(error) = check_alg(field, alg, row, realm, level)? {
                return Ok(Err(error));
            }
        }
        secret::drop_unused(row)?;
        Ok(Ok(()))
    }

    pub(super) fn copy_plain_fields(&self, row: &mut Client) {
        self.copy_declared(row);
        set(&mut row.client_name, self.client_name.as_ref());
        set(&mut row.jwks_uri, self.jwks_uri.as_ref());
        set(&mut row.jwk, self.jwk.as_deref().map(key_set::normalise).as_ref());
        self.replace_keys(row);
        let contacts = self.contacts.as_ref().map(|items| items.iter().map(|contact| text::trim(contact)));
        set(
            &mut row.contacts,
            contacts.map(|items| items.filter(|contact| !contact.is_empty()).map(str::to_owned).collect()).as_ref(),
        );
    }

    pub(super) fn set_enum_fields(&self, row: &mut Client) -> Result<(), InvalidClientError> {
        if let Some(names) = &self.grant_types {
            let kinds = names.iter().map(|name| GrantType::from_name(name).map(GrantType::stored)).collect();
            row.grant_types = deduplicate(kinds, "grant_types")?;
        }
        if let Some(names) = &self.response_types {
            let kinds = names.iter().map(|name| ResponseType::from_name(name).map(ResponseType::stored)).collect();
            row.response_types = deduplicate(kinds, "response_types")?;
        }
        if let Some(name) = &self.token_endpoint_auth_method {
            let Some(method) = AuthMethod::from_name(name) else {
                return invalid(
                    "token_endpoint_auth_method",
                    "must be a supported method, such as client_secret_basic, private_key_jwt or none",
                );
            };
            row.token_endpoint_auth_method = method.stored();
        }
        if let Some(name) = &self.id_token_signed_response_alg {
            // The default for clients that register none (OpenID Connect Dynamic Client Registration §2).
            row.id_token_signed_response_alg = parse_alg(ID_TOKEN_ALG, name)?.unwrap_or(IdTokenAlg::Rs256).stored();
        }
        if let Some(name) = &self.userinfo_signed_response_alg {
            row.userinfo_signed_response_alg = parse_alg(USERINFO_ALG, name)?.map_or(0, IdTokenAlg::stored);
        }
        if let Some(name) = &self.code_challenge_method {
            row.code_challenge_method = match (name.as_str(), CodeChallengeMethod::from_name(name)) {
                ("", _) => 0,
                (_, Some(method)) => method.stored(),
                _ => return invalid("code_challenge_method", "must be S256, plain or none"),
            };
        }
        Ok(())
    }

    /// Applies a new list of role audiences. Sending back the list that is displayed for a legacy client changes
    /// nothing.
    fn end_legacy_role_access(&self, row: &mut Client, level: ClusterLevel) -> Result<(), InvalidClientError> {
        match self.role_audiences.as_deref().filter(|_| row.has_legacy_role_access()) {
            None => {}
            Some([only]) if only == role_audiences::ANY => row.role_audiences.clear(),
            Some(_) if level < role_audiences::SINCE => return invalid(role_audiences::FIELD, FINALISE_FIRST),
            Some(_) => row.has_role_audiences = true,
        }
        Ok(())
    }

    fn set_scope(&self, row: &mut Client, realm: &Realm) -> Result<(), InvalidClientError> {
        if let Some(scope) = &self.scope {
            row.scope = parse_scope_list(scope, &realm.path_scopes)?.to_string();
        }
        if let Some(scope) = &self.owner_scope {
            let is_held = |list: &ScopeList| {
                list.iter().all(|entry| row.scope.split(' ').any(|granted| granted == entry.as_str()))
            };
            let Some(list) = ScopeList::parse(scope).ok().filter(is_held) else {
                return invalid("owner_scope", "must be a subset of the client's scopes, separated by spaces");
            };
            row.owner_scope = list.to_string();
        }
        Ok(())
    }
}

/// Parses an algorithm name. Returns `None` if the name is empty.
fn parse_alg(field: &'static str, name: &str) -> Result<Option<IdTokenAlg>, InvalidClientError> {
    match IdTokenAlg::from_name(name) {
        None if !name.is_empty() => {
            invalid(field, "must be one of RS256, RS384, RS512, PS256, PS384, PS512, HS256, HS384, HS512 or ES256")
        }
        alg => Ok(alg),
    }
}

/// Checks that the realm can sign with this algorithm for the client.
fn check_alg(
    field: &'static str,
    alg: IdTokenAlg,
    row: &Client,
    realm: &Realm,
    level: ClusterLevel,
) -> Result<Result<(), InvalidClientError>, AbortError> {
    Ok(if matches!(alg, IdTokenAlg::Rs256 | IdTokenAlg::Es256) {
        Ok(())
    } else if level < ID_TOKEN_ALGS_SINCE {
        invalid(field, "must be RS256 or ES256 until the cluster's upgrade is finalised")
    } else if alg.needs_secret() && !row.auth_method()?.needs_secret() {
        invalid(field, "must be an asymmetric algorithm, because this client has no secret")
    } else if alg == IdTokenAlg::EdDsa && !realm.id_token_algs()?.contains(&alg) {
        invalid(field, "an operator has to allow EdDSA in this realm first")
    } else {
        Ok(())
    })
}

/// Parses a client's `scope` field into scopes in canonical form. `path_scopes` lists the realm's own scopes that take
/// a path.
pub(super) fn parse_scope_list(scope: &str, path_scopes: &[String]) -> Result<ScopeList, InvalidClientError> {
    if scope.len() > MAX_SCOPE_BYTES {
        return invalid("scope", "must be at most 64 KiB");
    }
    let Ok(list) = ScopeList::parse(scope) else {
        return invalid("scope", "must be a list of scopes, separated by spaces");
    };
    let canonical = list.iter().map(|scope| canonicalise(scope, path_scopes)).collect::<Result<ScopeList, _>>();
    canonical.or_else(|_| invalid("scope", "contains a malformed scope"))
}

fn deduplicate(kinds: Option<Vec<i32>>, field: &'static str) -> Result<Vec<i32>, InvalidClientError> {
    let Some(kinds) = kinds else { return invalid(field, "contains an unknown value") };
    let mut seen = std::collections::BTreeSet::new();
    Ok(kinds.into_iter().filter(|kind| seen.insert(*kind)).collect())
}

fn validate_record(
    patch: &ClientPatch,
    row: &Client,
    realm: &Realm,
    level: ClusterLevel,
) -> Result<(), InvalidClientError> {
    if text::validate(&row.client_name, 1, MAX_NAME_CHARS).is_err() {
        return invalid("client_name", "must be 1 to 256 visible characters");
    }
    check_declared(row, realm, level)?;
    check_key(row)?;
    // Most contacts are email addresses, but any way to reach someone is allowed (RFC 7591 §2).
    if row.contacts.len() > MAX_LIST
        || !row.contacts.iter().all(|contact| text::validate(contact, 1, MAX_CONTACT_CHARS).is_ok())
    {
        return invalid("contacts", "must have at most 100 entries, each of at most 254 visible characters");
    }
    if row.grant_types.is_empty() {
        return invalid("grant_types", "must contain at least one grant type");
    }
    if let Some(field) = row.find_document_conflict() {
        return invalid(field, "this value needs an ordinary client: store the client's metadata document by hand");
    }
    // The registrant can still change where users are redirected.
    if row.approved_for_everybody && row.dynamically_registered {
        return invalid(
            "approved_for_everybody",
            "must be false for a dynamically registered client: create the client as an administrator instead",
        );
    }
    let has_origins = !row.forward_auth_origins.is_empty();
    if has_origins && !row.can_use_forward_auth() {
        return invalid(
            "forward_auth_origins",
            "needs the authorization_code grant, and cannot be combined with SAML or with pushed or signed requests",
        );
    }
    let redirects = [GrantType::AuthorizationCode, GrantType::Implicit];
    if redirects.iter().any(|grant| row.allows_grant(*grant)) && row.redirect_uris.is_empty() && !has_origins {
        if patch.forward_auth_origins.is_some() && patch.redirect_uris.is_none() {
            return invalid("forward_auth_origins", "at least one is required, unless the client has redirect_uris");
        }
        return invalid("redirect_uris", "at least one is required for the authorization_code and implicit grants");
    }
    Ok(())
}

/// Checks that an inline key set is a JWKS, or a single JWK, of public keys.
fn check_key(row: &Client) -> Result<(), InvalidClientError> {
    if row.jwk.is_empty() {
        return Ok(());
    }
    if !row.jwks_uri.is_empty() {
        return invalid("jwk", "cannot be combined with jwks_uri");
    }
    if row.jwk.len() > MAX_JWK_BYTES {
        return invalid("jwk", "must be at most 8 KiB");
    }
    let error = key_set::pem_error(&row.jwk).or_else(|| key_set::validate(&row.jwk).err());
    error.map_or(Ok(()), |error| invalid("jwk", error.expected()))
}
