//! A federation's relying parties become clients: at their first request, or when they ask for it (§12).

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

/// Why an entity does not become a client.
#[derive(Debug, thiserror::Error)]
pub enum NoMember {
    /// What it has sent is no request.
    #[error("{0}")]
    Request(String),
    /// No chain makes it a relying party.
    #[error("{0}")]
    Chain(String),
    /// Its metadata are not those of a client that we can have.
    #[error(transparent)]
    Registration(#[from] RegistrationError),
    /// Our store gave no answer.
    #[error(transparent)]
    Store(#[from] StoreError),
    /// There is no randomness.
    #[error(transparent)]
    Random(#[from] NoRandomness),
}

type Place<'a> = (&'a RequestContext, &'a Stored<Realms>);

/// Resolves an entity's chain, and writes the client. `request` is its configuration and the name of that, if it has asked.
async fn admit(
    services: &Services,
    (context, realm): Place<'_>,
    (id, now): (&ClientId, u64),
    request: Option<(Statement, String)>,
) -> Result<(Resolved, Registered, ClientSecret), NoMember> {
    let outgoing =
        services.outgoing.as_deref().ok_or_else(|| NoMember::Chain("this node sends no requests".to_owned()))?;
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
        return Err(NoMember::Chain(format!("its client_registration_types lack {way}")));
    }
    let metadata = serde_json::from_value(resolved.metadata.clone().into());
    let metadata =
        metadata.map_err(|_| NoMember::Chain("a parameter of its metadata has the wrong type".to_owned()))?;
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

/// Before a request in the name of a client is looked at: if that is the id of an entity which is no client yet, or whose chain is
/// about to end, it is registered. If that fails, the log says why, and the request goes on as that of any such client.
/// Returns whether it was registered now.
pub async fn meet(services: &Services, place: Place<'_>, client_id: &str) -> bool {
    let is_entity = !place.1.row.federation_anchors.is_empty() && is_entity_id(client_id);
    let Some(Ok(id)) = is_entity.then(|| ClientId::parse(client_id)) else { return false };
    Box::pin(renew(services, place, &id)).await.unwrap_or_else(|why| {
        tracing::info!(client_id, reason = %why, "a federation's entity is not registered");
        false
    })
}

/// Registers the entity that has sent this configuration. Returns the claims of our answer.
///
/// # Errors
/// See [`NoMember`].
pub async fn register(services: &Services, (context, realm): Place<'_>, sent: &str) -> Result<Value, NoMember> {
    let now = services.store.view(&context.request(), Freshness::Local, |view| Ok(view.now().seconds())).await?.answer;
    let (own, us) = (Statement::configuration(sent, now).map_err(NoMember::Request)?, &realm.row.issuer);
    if !own.is_request_to(us, now) {
        return Err(NoMember::Request(format!("a request has {us} as its aud, and an iat in the last hour")));
    }
    let id = ClientId::parse(own.subject())
        .map_err(|_| NoMember::Request("its entity id is too long for a client's".to_owned()))?;
    // Without the signature, of which ECDSA has two.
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
        // As INDIGO IAM spells it.
        "trust-anchor": resolved.chain.anchor(),
    }))
}
