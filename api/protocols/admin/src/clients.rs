//! Handlers for the clients of a realm.

use axum::Json;
use raft_store_core::{Abort, Freshness, Stored, Tx, View};
use schemars::JsonSchema;
use serde::Serialize;
use serde_json::Value;
use uuid::Builder;
use woad_admin_api::client::{CreateClient, RotateSecret, SHOW};
use woad_http::Problem;
use woad_http::idempotency::{Creation, idempotent};
use woad_identity::access::Seen;
use woad_identity::client::registration::Registration;
use woad_identity::client::{
    self, ClientObject, ClientPatch, ClientSecret, Clients, MAX_PAGE, NewClient, SecretEnds, object,
};
use woad_identity::step::Step;
use woad_identity::{ClientId, UserId};

use crate::answer::Created;
use crate::call::{Call, ClusterCall, bad, no_client};

fn shown(client: &Stored<Clients>) -> Result<ClientObject, Abort> {
    object(&client.key.1, &client.row)
}

/// A newly created client.
#[derive(Serialize, JsonSchema)]
pub(crate) struct CreatedClient {
    client: ClientObject,
    #[serde(skip_serializing_if = "Option::is_none")]
    client_secret: Option<String>,
    /// Explains why the secret is omitted when the request is a replay.
    #[serde(skip_serializing_if = "Option::is_none")]
    note: Option<&'static str>,
}

/// A client, with its owners and registration details.
#[derive(Serialize, JsonSchema)]
pub(crate) struct ClientView {
    #[serde(flatten)]
    client: ClientObject,
    /// The user names of the client's owners.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    owners: Vec<String>,
    /// The owners whose account status prevents the client from getting the scopes that its owners chose.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    blocked_owners: Vec<String>,
    /// The name of the user who registered the client; absent if an operator created it or no user was signed in.
    #[serde(skip_serializing_if = "Option::is_none")]
    registered_by: Option<String>,
    /// The time at which the client is deleted unless it is used before then, in milliseconds.
    #[serde(skip_serializing_if = "Option::is_none")]
    unused_until_ms: Option<u64>,
}

impl ClientView {
    fn of(seen: Seen<'_, View<'_>>, client: &Stored<Clients>) -> Result<Self, Abort> {
        // A deleted user has no name, so the ID is shown instead.
        let name =
            |id: UserId| Ok::<_, Abort>(seen.user(id)?.map_or_else(|| id.to_string(), |user| user.row.user_name));
        let id = &client.key.1;
        let registration = seen.registration(id)?;
        let person = registration.as_ref().map(Registration::person).transpose()?.flatten();
        Ok(Self {
            client: shown(client)?,
            owners: seen.owners(id)?.into_iter().map(name).collect::<Result<_, _>>()?,
            blocked_owners: seen.blocked_owners(client)?.into_iter().map(name).collect::<Result<_, _>>()?,
            registered_by: person.map(name).transpose()?,
            unused_until_ms: registration.map(|registration| registration.ends_ms).filter(|ends| *ends != 0),
        })
    }
}

/// Returns the fields of a new client: the template's fields, overridden by those in the request.
fn fields(body: &CreateClient<ClientPatch>) -> Result<ClientPatch, Problem> {
    let Some(template) = body.template else { return Ok(body.client.0.clone()) };
    let mut fields = template.fields();
    if let Ok(Value::Object(named)) = serde_json::to_value(&body.client.0) {
        fields.extend(named.into_iter().filter(|(_, value)| !value.is_null()));
    }
    serde_json::from_value(Value::Object(fields)).map_err(|error| bad(error.to_string()))
}

/// Validates the redirect URIs and names the invalid one in the error. Domain errors never repeat a value, because they
/// also appear in the responses of other protocols.
pub(crate) fn check_redirects(fields: &ClientPatch) -> Result<(), Problem> {
    let redirects =
        [("redirect_uris", &fields.redirect_uris), ("post_logout_redirect_uris", &fields.post_logout_redirect_uris)];
    for (field, uris) in redirects {
        if let Some(bad_one) = uris.iter().flatten().find(|uri| !client::is_redirect_uri(uri)) {
            let right = "it must begin with https://, http://localhost, http://127.0.0.1 or the application's own \
                scheme, and must not have a #fragment";
            return Err(bad(format!("{field}: {bad_one:?} is invalid: {right}")).of_kind("invalid-client"));
        }
    }
    Ok(())
}

fn new_id(call: &Call<CreateClient<ClientPatch>>) -> Result<ClientId, Problem> {
    let drawn = || Ok::<_, Problem>(Builder::from_random_bytes(call.random()?).into_uuid().to_string());
    let id = call.body.client_id.clone().map_or_else(drawn, Ok)?;
    ClientId::parse(&id).map_err(|_| bad("client_id must be visible ASCII, at most 256 characters"))
}

pub(crate) async fn create(call: Call<CreateClient<ClientPatch>>) -> Result<Created<CreatedClient>, Problem> {
    let (realm, id) = (call.realm_id()?, new_id(&call)?);
    let new = NewClient { id: id.clone(), fields: fields(&call.body)?, dynamically_registered: false };
    check_redirects(&new.fields)?;
    let key = call.idempotency_key(realm.as_str())?;
    let secret = ClientSecret::from_random(&call.random()?);
    let done = call.transact(|tx| {
        let make = |tx: &mut Tx<'_>| Ok(client::create(tx, &call.realm(tx)?, &new, &secret, &call.caller).step()?);
        idempotent(tx, key.as_ref(), |_| id.to_string(), make)
    });
    let done = done.await?;
    let (id, secret, note) = match done.answer {
        Creation::Made(made) => (id, made.with_secret.then(|| secret.reveal().to_owned()), None),
        Creation::Replayed(id) => {
            let note = "created by an earlier request, which showed its secret: rotate the secret if it was lost";
            (ClientId::parse(&id).map_err(|_| no_client())?, None, Some(note))
        }
    };
    let client = one(&call, &id, Freshness::AtLeast(done.revision)).await?;
    let location = Some(SHOW.at(&[realm.as_str(), id.as_str()]));
    Ok(Created { location, replayed: note.is_some(), body: CreatedClient { client, client_secret: secret, note } })
}

async fn one(call: &ClusterCall, id: &ClientId, fresh: Freshness) -> Result<ClientObject, Problem> {
    call.view(fresh, |view| {
        let realm = call.realm(view)?.key;
        Ok(shown(&call.see(view, &realm)?.client(id)?.ok_or_else(no_client)?)?)
    })
    .await
}

/// One page of clients.
#[derive(Serialize, JsonSchema)]
pub(crate) struct ClientPage {
    clients: Vec<ClientObject>,
    /// The value of `after` for the next page; absent on the last page.
    #[serde(skip_serializing_if = "Option::is_none")]
    next: Option<String>,
}

pub(crate) async fn list(call: Call) -> Result<Json<ClientPage>, Problem> {
    let count = call.page_size(MAX_PAGE)?;
    let after = call.text("after").map(ClientId::parse).transpose().map_err(|error| bad(error.to_string()))?;
    let page = call.read(|view| {
        let realm = call.realm(view)?.key;
        let found = call.see(view, &realm)?.clients(after.as_ref(), count)?;
        let next = found.last().filter(|_| found.len() == count).map(|last| last.key.1.to_string());
        Ok(ClientPage { clients: found.iter().map(shown).collect::<Result<_, _>>()?, next })
    });
    page.await.map(Json)
}

pub(crate) async fn show(call: Call) -> Result<Json<ClientView>, Problem> {
    let id = call.client_id()?;
    let view = call.read(|view| {
        let realm = call.realm(view)?.key;
        let seen = call.see(view, &realm)?;
        Ok(ClientView::of(seen, &seen.client(&id)?.ok_or_else(no_client)?)?)
    });
    view.await.map(Json)
}

pub(crate) async fn update(call: Call<ClientPatch>) -> Result<Json<ClientObject>, Problem> {
    let id = call.client_id()?;
    check_redirects(&call.body)?;
    let row = call.transact(|tx| Ok(client::update(tx, &call.realm(tx)?, &id, &call.body, &call.caller).step()?));
    changed(&id, &row.await?.answer)
}

fn changed(id: &ClientId, row: &client::Client) -> Result<Json<ClientObject>, Problem> {
    let shown = object(id, row).map_err(|corrupt| {
        tracing::error!(%corrupt, client_id = %id, "cannot convert a client record for the response");
        Problem::from(raft_store_core::StoreError::Stopped)
    });
    shown.map(Json)
}

pub(crate) async fn enable(call: Call) -> Result<Json<ClientObject>, Problem> {
    set_active(&call, true).await
}

pub(crate) async fn disable(call: Call) -> Result<Json<ClientObject>, Problem> {
    set_active(&call, false).await
}

async fn set_active(call: &ClusterCall, active: bool) -> Result<Json<ClientObject>, Problem> {
    let id = call.client_id()?;
    let row = call.transact(|tx| {
        let realm = call.realm(tx)?.key;
        Ok(client::set_active(tx, &realm, &id, active, &call.caller).step()?)
    });
    changed(&id, &row.await?.answer)
}

pub(crate) async fn delete(call: Call) -> Result<(), Problem> {
    let (realm, id) = (call.realm_id()?, call.client_id()?);
    call.transact(|tx| Ok(client::delete(tx, &realm, &id, &call.caller).step()?)).await?;
    Ok(())
}

/// A client's new secret.
#[derive(Serialize, JsonSchema)]
pub(crate) struct NewSecret {
    client_id: String,
    client_secret: String,
}

pub(crate) async fn rotate_secret(call: Call<RotateSecret>) -> Result<Json<NewSecret>, Problem> {
    let (realm, id) = (call.realm_id()?, call.client_id()?);
    let ends = match call.body.end_tokens {
        Some(true) => SecretEnds::SecretAndTokens,
        _ => SecretEnds::Secret,
    };
    let secret = ClientSecret::from_random(&call.random()?);
    let rotate = call.transact(|tx| Ok(client::rotate_secret(tx, &realm, &id, &secret, ends, &call.caller).step()?));
    rotate.await?;
    Ok(Json(NewSecret { client_id: id.to_string(), client_secret: secret.reveal().to_owned() }))
}
