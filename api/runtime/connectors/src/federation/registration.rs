//! Registers a federation's relying parties as clients, either automatically at their first request or explicitly
//! (OpenID Federation §12).

use aws_lc_rs::digest::{SHA256, digest};
use base64::Engine as _;
use base64::prelude::BASE64_URL_SAFE_NO_PAD;
use raft_store_core::store::BoxFuture;
use raft_store_core::{Freshness, Read as _, StoreError, StoredRecord};
use serde_json::{Value, json};
use woad_http::services::RandomError;
use woad_http::{RequestContext, Services};
use woad_identity::clients::client::registration::{
    ChainStatus, ClientMetadata, FederationMember, RegisteredClient, RegistrationError, ResolutionCause,
    build_member_defaults, load_chain_status, register_member,
};
use woad_identity::clients::client::{Assertion, ClientSecret, KeySet, RequestObject};
use woad_identity::protocols::openid_federation::{TrustAnchor, is_entity_id};
use woad_identity::realms::realm::Realms;
use woad_identity::{Caller, ClientId};
use woad_identity_sources::federation::{EntityStatement, JsonObject, RELYING_PARTY_ENTITY_TYPE};
use woad_outgoing::RequestPurpose;

use super::attempts::ResolutionAttempts;
use super::trust_chain_resolver::{EntityRequirements, ResolvedEntity, TrustChainResolver};

/// The reason that an entity could not be registered as a client.
#[derive(Debug, thiserror::Error)]
pub enum FederationRegistrationError {
    /// The entity did not send a valid registration request.
    #[error("{0}")]
    InvalidRequest(String),
    /// No trust chain establishes the entity as a relying party.
    #[error("{0}")]
    InvalidTrustChain(String),
    /// The entity's metadata does not describe an acceptable client.
    #[error(transparent)]
    Registration(#[from] RegistrationError),
    /// The store failed.
    #[error(transparent)]
    Store(#[from] StoreError),
    /// The random number generator failed.
    #[error(transparent)]
    Random(#[from] RandomError),
}

type RealmContext<'a> = (&'a RequestContext, &'a StoredRecord<Realms>);

/// A JWT that a client has signed for a request.
#[derive(Clone, Copy)]
pub enum SignedProof<'a> {
    /// The assertion with which the client authenticates.
    Assertion(&'a Assertion),
    /// A request object.
    RequestObject(&'a RequestObject),
}

impl SignedProof<'_> {
    fn is_signed_by(self, keys: &KeySet) -> bool {
        match self {
            Self::Assertion(assertion) => assertion.is_signed_by(keys),
            Self::RequestObject(object) => object.is_signed_by(keys),
        }
    }

    /// Returns whether the keys of a client with this metadata may verify the proof.
    fn matches(self, metadata: &JsonObject) -> bool {
        metadata.get("jwks").map_or_else(
            || metadata.contains_key("jwks_uri"),
            |keys| KeySet::parse(&keys.to_string()).is_ok_and(|keys| self.is_signed_by(&keys)),
        )
    }
}

/// Resolves an entity's trust chain, and checks that it allows this type of registration.
async fn resolve_member(
    services: &Services,
    (context, realm): RealmContext<'_>,
    id: &ClientId,
    purpose: RequestPurpose,
    cause: &ResolutionCause,
) -> Result<ResolvedEntity, FederationRegistrationError> {
    let outgoing = services.outgoing.as_deref().ok_or_else(|| {
        FederationRegistrationError::InvalidTrustChain("outgoing requests are disabled on this node".to_owned())
    })?;
    let request = context.store_request();
    let lookup = services.store.view(&request, Freshness::Local, |view| {
        Ok((build_member_defaults(view, realm, id, cause)?, view.now().seconds()))
    });
    let (defaults, now_secs) = lookup.await?.value;
    let configuration = Some(cause.configuration())
        .filter(|jwt| !jwt.is_empty())
        .map(|jwt| EntityStatement::parse_configuration(jwt, now_secs))
        .transpose()
        .map_err(FederationRegistrationError::InvalidRequest)?;
    let anchors = TrustAnchor::parse_all(&realm.row.federation_anchors).unwrap_or_default();
    let requirements = EntityRequirements {
        anchors: &anchors,
        entity_type: RELYING_PARTY_ENTITY_TYPE,
        trust_marks: &realm.row.federation_required_marks,
        defaults: &defaults,
    };
    let resolved = TrustChainResolver::new(outgoing, purpose, "", now_secs)
        .resolve(id.as_str(), configuration, requirements)
        .await
        .map_err(FederationRegistrationError::InvalidTrustChain)?;
    let registration_type = if cause.is_explicit() { "explicit" } else { "automatic" };
    if resolved
        .metadata
        .get("client_registration_types")
        .and_then(Value::as_array)
        .is_some_and(|types| !types.contains(&registration_type.into()))
    {
        return Err(FederationRegistrationError::InvalidTrustChain(format!(
            "the entity's client_registration_types do not include {registration_type}"
        )));
    }
    Ok(resolved)
}

/// Stores a resolved entity as a client. The secret is the client's only if the result says so.
async fn store_member(
    services: &Services,
    (context, realm): RealmContext<'_>,
    id: &ClientId,
    resolved: &ResolvedEntity,
    cause: ResolutionCause,
) -> Result<(RegisteredClient, ClientSecret), FederationRegistrationError> {
    let metadata = serde_json::from_value(resolved.metadata.clone().into());
    let metadata = metadata.map_err(|_| {
        FederationRegistrationError::InvalidTrustChain(
            "a parameter of the entity's metadata has the wrong type".to_owned(),
        )
    })?;
    let member = FederationMember {
        id: id.clone(),
        metadata: ClientMetadata {
            is_federated: true,
            sector_redirect_uris: resolved.sector_redirect_uris.clone(),
            ..metadata
        },
        anchor: resolved.chain.anchor().to_owned(),
        expires_at: resolved.expires_at,
        cause,
    };
    let secret = ClientSecret::from_random(&services.random()?);
    let caller = Caller::anonymous(context.client_ip(), context.id.as_ref());
    let request = context.store_request();
    let written = services.store.transact(&request, |tx| register_member(tx, realm, &member, &secret, &caller));
    let registered = written.await?.value?;
    Ok((registered, secret))
}

/// Whether an entity that is not a client yet becomes one.
#[derive(Clone, Copy, PartialEq, Eq)]
enum IfNoClient {
    Register,
    Ignore,
}

fn resolve_if_due<'a>(
    services: &'a Services,
    (context, realm): RealmContext<'a>,
    id: &'a ClientId,
    proof: Option<SignedProof<'a>>,
    if_no_client: IfNoClient,
) -> BoxFuture<'a, Result<bool, FederationRegistrationError>> {
    Box::pin(async move {
        let request = context.store_request();
        let status = services.store.view(&request, Freshness::Local, |view| load_chain_status(view, realm, id));
        let attempts = || services.extension::<ResolutionAttempts>();
        let (cause, purpose, attempt) = match status.await?.value {
            ChainStatus::NoClient if if_no_client == IfNoClient::Register => {
                (ResolutionCause::Automatic, RequestPurpose::NewClients, None)
            }
            ChainStatus::Invalid(cause) => match attempts().start_or_wait(&realm.key, id).await {
                None => return Ok(true),
                attempt => (cause, RequestPurpose::ClientKeys, attempt),
            },
            ChainStatus::Expiring(cause) => match attempts().start_early(&realm.key, id) {
                None => return Ok(false),
                attempt => (cause, RequestPurpose::ClientKeys, attempt),
            },
            // Anyone can send a wrong signature, so this must not use the connections that due chains need.
            ChainStatus::InlineKeys(keys) if proof.is_some_and(|proof| !proof.is_signed_by(&keys)) => {
                (ResolutionCause::NewKey, RequestPurpose::NewClients, None)
            }
            _ => return Ok(false),
        };
        if services.device_flow.admit(context, "trust chains").is_err() {
            return Ok(false);
        }
        let resolution = async {
            let resolved = resolve_member(services, (context, realm), id, purpose, &cause).await?;
            if cause == ResolutionCause::NewKey && !proof.is_some_and(|proof| proof.matches(&resolved.metadata)) {
                return Ok(false);
            }
            store_member(services, (context, realm), id, &resolved, cause).await.map(|_| true)
        };
        let result = resolution.await;
        if let Some(attempt) = attempt {
            attempt.finish();
        }
        result
    })
}

async fn resolve_if_entity(
    services: &Services,
    realm_context: RealmContext<'_>,
    client_id: &str,
    proof: Option<SignedProof<'_>>,
    if_no_client: IfNoClient,
) -> bool {
    let is_entity = !realm_context.1.row.federation_anchors.is_empty() && is_entity_id(client_id);
    let Some(Ok(id)) = is_entity.then(|| ClientId::parse(client_id)) else { return false };
    resolve_if_due(services, realm_context, &id, proof, if_no_client).await.unwrap_or_else(|error| {
        tracing::info!(client_id, reason = %error, "a federation entity could not be registered");
        false
    })
}

/// Runs before a request on behalf of a client is processed. If the client ID is that of a federation entity that is
/// not yet a client, whose trust chain is due, or that has signed `proof` with a new key, the entity is registered. A
/// failure is logged, and the request continues as it would for any such client. Returns whether the entity may
/// have been registered during this call.
pub async fn register_automatically(
    services: &Services,
    realm_context: RealmContext<'_>,
    client_id: &str,
    proof: Option<SignedProof<'_>>,
) -> bool {
    resolve_if_entity(services, realm_context, client_id, proof, IfNoClient::Register).await
}

/// Like [`register_automatically`], for requests by which an entity cannot become a client.
pub async fn renew_trust_chain(
    services: &Services,
    realm_context: RealmContext<'_>,
    client_id: &str,
    proof: Option<SignedProof<'_>>,
) -> bool {
    resolve_if_entity(services, realm_context, client_id, proof, IfNoClient::Ignore).await
}

/// Registers the entity that sent this entity configuration. Returns the claims of the registration response.
///
/// # Errors
/// See [`FederationRegistrationError`].
pub async fn register_explicitly(
    services: &Services,
    (context, realm): RealmContext<'_>,
    statement: &str,
) -> Result<Value, FederationRegistrationError> {
    let now_secs =
        services.store.view(&context.store_request(), Freshness::Local, |view| Ok(view.now().seconds())).await?.value;
    let configuration = EntityStatement::parse_configuration(statement, now_secs)
        .map_err(FederationRegistrationError::InvalidRequest)?;
    let issuer = &realm.row.issuer;
    if !configuration.is_recent_request_for(issuer, now_secs) {
        return Err(FederationRegistrationError::InvalidRequest(format!(
            "the request must have {issuer} as its aud, and an iat within the last hour"
        )));
    }
    let id = ClientId::parse(configuration.subject()).map_err(|_| {
        FederationRegistrationError::InvalidRequest("the entity ID is too long for a client ID".to_owned())
    })?;
    // Exclude the signature, because each ECDSA signature has two valid forms.
    let request_id = BASE64_URL_SAFE_NO_PAD
        .encode(digest(&SHA256, statement.rsplit_once('.').unwrap_or_default().0.trim().as_bytes()));
    // The request is self-signed, so anyone can send one in the name of a stored client.
    let purpose = RequestPurpose::NewClients;
    let cause = ResolutionCause::Explicit { request_id, configuration: statement.trim().to_owned() };
    let resolved = resolve_member(services, (context, realm), &id, purpose, &cause).await?;
    let (registered, secret) = store_member(services, (context, realm), &id, &resolved, cause).await?;
    let client = &registered.client;
    let mut metadata = resolved.metadata;
    let expires_at = client.trust_chain_expires_ms.unwrap_or_default() / 1000;
    let assigned = [
        ("client_id", json!(client.client_id)),
        ("scope", json!(client.scope)),
        ("grant_types", json!(client.grant_types)),
        ("token_endpoint_auth_method", json!(client.token_endpoint_auth_method)),
    ];
    let secret_claims = [("client_secret", json!(secret.reveal())), ("client_secret_expires_at", json!(expires_at))];
    metadata.extend(
        assigned
            .into_iter()
            .chain(secret_claims.into_iter().filter(|_| registered.uses_secret))
            .map(|(name, value)| (name.to_owned(), value)),
    );
    Ok(json!({
        "iss": issuer, "sub": id.as_str(), "aud": id.as_str(), "iat": now_secs, "exp": expires_at, "metadata": { RELYING_PARTY_ENTITY_TYPE: metadata },
        "trust_anchor": resolved.chain.anchor(), "authority_hints": [resolved.chain.superior()],
        // INDIGO IAM uses this spelling.
        "trust-anchor": resolved.chain.anchor(),
    }))
}
