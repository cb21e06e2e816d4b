//! Registers a federation's relying parties as clients, either automatically at their first request or explicitly
//! (OpenID Federation §12).

use aws_lc_rs::digest::{SHA256, digest};
use base64::Engine as _;
use base64::prelude::BASE64_URL_SAFE_NO_PAD;
use raft_store_core::{Freshness, Read as _, StoreError, StoredRecord};
use serde_json::{Value, json};
use woad_http::services::RandomError;
use woad_http::{RequestContext, Services};
use woad_identity::clients::client::registration::{
    FederationMember, RegisteredClient, RegistrationError, is_chain_due, register_member,
};
use woad_identity::clients::client::{ClientSecret, load_name};
use woad_identity::protocols::openid_federation::{TrustAnchor, is_entity_id};
use woad_identity::realms::realm::Realms;
use woad_identity::{Caller, ClientId};
use woad_identity_sources::federation::{EntityStatement, RELYING_PARTY_ENTITY_TYPE};
use woad_outgoing::RequestPurpose;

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

/// Resolves an entity's trust chain and stores the client. For an explicit registration, `request` holds the entity
/// configuration that was sent and its digest.
async fn resolve_and_register(
    services: &Services,
    (context, realm): RealmContext<'_>,
    id: &ClientId,
    purpose: RequestPurpose,
    now_secs: u64,
    request: Option<(EntityStatement, String)>,
) -> Result<(ResolvedEntity, RegisteredClient, ClientSecret), FederationRegistrationError> {
    let outgoing = services.outgoing.as_deref().ok_or_else(|| {
        FederationRegistrationError::InvalidTrustChain("outgoing requests are disabled on this node".to_owned())
    })?;
    let anchors = TrustAnchor::parse_all(&realm.row.federation_anchors).unwrap_or_default();
    let (configuration, request) = request.unzip();
    let requirements = EntityRequirements {
        anchors: &anchors,
        entity_type: RELYING_PARTY_ENTITY_TYPE,
        trust_marks: &realm.row.federation_required_marks,
    };
    let resolved = TrustChainResolver::new(outgoing, purpose, "", now_secs)
        .resolve(id.as_str(), configuration, requirements)
        .await
        .map_err(FederationRegistrationError::InvalidTrustChain)?;
    let registration_type = if request.is_some() { "explicit" } else { "automatic" };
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
    let metadata = serde_json::from_value(resolved.metadata.clone().into());
    let metadata = metadata.map_err(|_| {
        FederationRegistrationError::InvalidTrustChain(
            "a parameter of the entity's metadata has the wrong type".to_owned(),
        )
    })?;
    let member = FederationMember {
        id: id.clone(),
        metadata,
        anchor: resolved.chain.anchor().to_owned(),
        expires_at: resolved.expires_at,
        request_id: request,
    };
    let secret = ClientSecret::from_random(&services.random()?);
    let caller = Caller::anonymous(context.client_ip(), context.id.as_ref());
    let request = context.store_request();
    let written = services.store.transact(&request, |tx| register_member(tx, realm, &member, &secret, &caller));
    let registered = written.await?.value?;
    Ok((resolved, registered, secret))
}

async fn register_if_due(
    services: &Services,
    (context, realm): RealmContext<'_>,
    id: &ClientId,
) -> Result<bool, FederationRegistrationError> {
    let request = context.store_request();
    let lookup = services.store.view(&request, Freshness::Local, |view| {
        Ok((is_chain_due(view, &realm.key, id)?, load_name(view, &realm.key, id)?.is_some(), view.now()))
    });
    let (is_due, is_stored, now) = lookup.await?.value;
    if !is_due || services.device_flow.admit(context, "trust chains").is_err() {
        return Ok(false);
    }
    let purpose = if is_stored { RequestPurpose::ClientKeys } else { RequestPurpose::NewClients };
    resolve_and_register(services, (context, realm), id, purpose, now.seconds(), None).await.map(|_| true)
}

/// Runs before a request on behalf of a client is processed. If the client ID is that of a federation entity that is
/// not yet a client, or whose trust chain is about to expire, the entity is registered. A failure is logged, and the
/// request continues as it would for any such client. Returns whether the entity was registered by this call.
pub async fn register_automatically(services: &Services, realm_context: RealmContext<'_>, client_id: &str) -> bool {
    let is_entity = !realm_context.1.row.federation_anchors.is_empty() && is_entity_id(client_id);
    let Some(Ok(id)) = is_entity.then(|| ClientId::parse(client_id)) else { return false };
    Box::pin(register_if_due(services, realm_context, &id)).await.unwrap_or_else(|error| {
        tracing::info!(client_id, reason = %error, "a federation entity could not be registered");
        false
    })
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
    let name = BASE64_URL_SAFE_NO_PAD
        .encode(digest(&SHA256, statement.rsplit_once('.').unwrap_or_default().0.trim().as_bytes()));
    // The request is self-signed, so anyone can send one in the name of a stored client.
    let purpose = RequestPurpose::NewClients;
    let (resolved, registered, secret) =
        resolve_and_register(services, (context, realm), &id, purpose, now_secs, Some((configuration, name))).await?;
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
