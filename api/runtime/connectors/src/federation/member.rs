//! Registers a federation's relying parties as clients, either automatically at their first request or explicitly
//! (§12).

use aws_lc_rs::digest::{SHA256, digest};
use base64::Engine as _;
use base64::prelude::BASE64_URL_SAFE_NO_PAD;
use raft_store_core::{Freshness, Read as _, StoreError, Stored};
use serde_json::{Value, json};
use woad_http::services::NoRandomness;
use woad_http::{RequestContext, Services};
use woad_identity::client::ClientSecret;
use woad_identity::client::registration::{Member, Registered, RegistrationError, is_chain_due, register_member};
use woad_identity::federation::{Anchor, is_entity_id};
use woad_identity::realm::Realms;
use woad_identity::{Caller, ClientId};
use woad_identity_sources::federation::{RELYING_PARTY, Statement};
use woad_outgoing::Purpose;

use super::resolver::{Resolved, Resolver, Wanted};

/// The reason that an entity could not be registered as a client.
#[derive(Debug, thiserror::Error)]
pub enum NoMember {
    /// The entity did not send a valid registration request.
    #[error("{0}")]
    Request(String),
    /// No trust chain establishes the entity as a relying party.
    #[error("{0}")]
    Chain(String),
    /// The entity's metadata does not describe an acceptable client.
    #[error(transparent)]
    Registration(#[from] RegistrationError),
    /// The store failed.
    #[error(transparent)]
    Store(#[from] StoreError),
    /// The random number generator failed.
    #[error(transparent)]
    Random(#[from] NoRandomness),
}

type Place<'a> = (&'a RequestContext, &'a Stored<Realms>);

/// Resolves an entity's trust chain and stores the client. For an explicit registration, `request` holds the entity
/// configuration that was sent and its digest.
async fn admit(
    services: &Services,
    (context, realm): Place<'_>,
    (id, now): (&ClientId, u64),
    request: Option<(Statement, String)>,
) -> Result<(Resolved, Registered, ClientSecret), NoMember> {
    let outgoing =
        services.outgoing.as_deref().ok_or_else(|| NoMember::Chain("outgoing requests are disabled on this node".to_owned()))?;
    let (anchors, (own, request)) =
        (Anchor::parse_all(&realm.row.federation_anchors).unwrap_or_default(), request.unzip());
    let wanted = Wanted { anchors: &anchors, kind: RELYING_PARTY, marks: &realm.row.federation_required_marks };
    let resolved = Resolver::new(outgoing, Purpose::ClientKeys, "", now)
        .resolve(id.as_str(), own, wanted)
        .await
        .map_err(NoMember::Chain)?;
    let way = if request.is_some() { "explicit" } else { "automatic" };
    if resolved
        .metadata
        .get("client_registration_types")
        .and_then(Value::as_array)
        .is_some_and(|all| !all.contains(&way.into()))
    {
        return Err(NoMember::Chain(format!("the entity's client_registration_types do not include {way}")));
    }
    let metadata = serde_json::from_value(resolved.metadata.clone().into());
    let metadata =
        metadata.map_err(|_| NoMember::Chain("a parameter of the entity's metadata has the wrong type".to_owned()))?;
    let member =
        Member { id: id.clone(), metadata, anchor: resolved.chain.anchor().to_owned(), ends: resolved.ends, request };
    let (secret, caller) =
        (ClientSecret::from_random(&services.random()?), Caller::anonymous(context.client(), context.id.as_ref()));
    let request = context.request();
    let written = services.store.transact(&request, |tx| register_member(tx, realm, &member, &secret, &caller));
    let registered = written.await?.answer?;
    Ok((resolved, registered, secret))
}

async fn renew(services: &Services, (context, realm): Place<'_>, id: &ClientId) -> Result<bool, NoMember> {
    let request = context.request();
    let look =
        services.store.view(&request, Freshness::Local, |view| Ok((is_chain_due(view, &realm.key, id)?, view.now())));
    let (is_due, now) = look.await?.answer;
    if !is_due || services.device_flow.admit(context, "trust chains").is_err() {
        return Ok(false);
    }
    admit(services, (context, realm), (id, now.seconds()), None).await.map(|_| true)
}

/// Runs before a request on behalf of a client is processed. If the client ID is that of a federation entity that is
/// not yet a client, or whose trust chain is about to expire, the entity is registered. A failure is logged, and the
/// request continues as it would for any such client. Returns whether the entity was registered by this call.
pub async fn meet(services: &Services, place: Place<'_>, client_id: &str) -> bool {
    let is_entity = !place.1.row.federation_anchors.is_empty() && is_entity_id(client_id);
    let Some(Ok(id)) = is_entity.then(|| ClientId::parse(client_id)) else { return false };
    Box::pin(renew(services, place, &id)).await.unwrap_or_else(|why| {
        tracing::info!(client_id, reason = %why, "a federation entity could not be registered");
        false
    })
}

/// Registers the entity that sent this entity configuration. Returns the claims of the registration response.
///
/// # Errors
/// See [`NoMember`].
pub async fn register(services: &Services, (context, realm): Place<'_>, sent: &str) -> Result<Value, NoMember> {
    let now = services.store.view(&context.request(), Freshness::Local, |view| Ok(view.now().seconds())).await?.answer;
    let (own, us) = (Statement::configuration(sent, now).map_err(NoMember::Request)?, &realm.row.issuer);
    if !own.is_request_to(us, now) {
        return Err(NoMember::Request(format!("the request must have {us} as its aud, and an iat within the last hour")));
    }
    let id = ClientId::parse(own.subject())
        .map_err(|_| NoMember::Request("the entity ID is too long for a client ID".to_owned()))?;
    // Exclude the signature, because each ECDSA signature has two valid forms.
    let name =
        BASE64_URL_SAFE_NO_PAD.encode(digest(&SHA256, sent.rsplit_once('.').unwrap_or_default().0.trim().as_bytes()));
    let (resolved, registered, secret) = admit(services, (context, realm), (&id, now), Some((own, name))).await?;
    let (client, mut metadata) = (&registered.client, resolved.metadata);
    let ends = client.trust_chain_ends_ms.unwrap_or_default() / 1000;
    let ours = [
        ("client_id", json!(client.client_id)),
        ("scope", json!(client.scope)),
        ("grant_types", json!(client.grant_types)),
        ("token_endpoint_auth_method", json!(client.token_endpoint_auth_method)),
    ];
    let proof = [("client_secret", json!(secret.reveal())), ("client_secret_expires_at", json!(ends))];
    metadata.extend(
        ours.into_iter()
            .chain(proof.into_iter().filter(|_| registered.with_secret))
            .map(|(name, value)| (name.to_owned(), value)),
    );
    Ok(json!({
        "iss": us, "sub": id.as_str(), "aud": id.as_str(), "iat": now, "exp": ends, "metadata": { RELYING_PARTY: metadata },
        "trust_anchor": resolved.chain.anchor(), "authority_hints": [resolved.chain.superior()],
        // INDIGO IAM uses this spelling.
        "trust-anchor": resolved.chain.anchor(),
    }))
}
