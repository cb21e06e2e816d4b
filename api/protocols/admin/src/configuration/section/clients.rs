//! The `clients` section. Dynamically registered clients are excluded, because they belong to their registrants.

use std::collections::BTreeMap;
use std::sync::LazyLock;

use raft_store_core::{Read, Tx, View};
use serde_json::Value;
use woad_admin_api::Secret;
use woad_admin_api::configuration::Fields;
use woad_http::Problem;
use woad_identity::ClientId;
use woad_identity::client::{self, ClientPatch, ClientSecret, FEWEST_CHOSEN, MAX_PAGE, NewClient, SecretEnds};
use woad_identity::step::Step as _;

use super::Names;
use crate::call::bad;
use crate::configuration::item::{Asking, Item, Outcome, Written, all_fields, fields, parsed, zero};

const SECRET: &str = "secret";
/// Only the values extracted from the SAML metadata are stored, so it is handled like a secret.
const METADATA: &str = "saml_metadata";
const DISABLED: &str = "disabled";
const METHOD: &str = "token_endpoint_auth_method";
/// Files do not describe owners, so the fields that restrict owners are neither exported nor reset.
const OWNER_FIELDS: [&str; 2] = ["owner_scope", "locked_fields"];

/// The fields that can be set, each with the value null.
static SETTABLE: LazyLock<Fields> = LazyLock::new(|| {
    let mut all = all_fields(&ClientPatch::default());
    all.extend(["saml_name_id", "saml_attributes", "saml_encrypt"].map(|name| (name.to_owned(), Value::Null)));
    all.retain(|name, _| !OWNER_FIELDS.contains(&name.as_str()));
    all
});

fn id(name: &str) -> Result<ClientId, Problem> {
    ClientId::parse(name).map_err(|_| bad("A client ID must be visible ASCII, at most 256 characters"))
}

pub(super) fn names(view: &View<'_>, asking: &Asking, after: Option<&str>) -> Outcome<Names> {
    let page = asking.see(view)?.clients(after.map(id).transpose()?.as_ref(), MAX_PAGE)?;
    let names = page.iter().filter(|one| !one.row.dynamically_registered).map(|one| one.key.1.to_string()).collect();
    Ok((names, page.last().filter(|_| page.len() == MAX_PAGE).map(|last| last.key.1.to_string())))
}

pub(super) fn read(read: &impl Read, asking: &Asking, name: &str) -> Outcome<Option<Item>> {
    let Some(stored) = asking.see(read)?.client(&id(name)?)? else { return Ok(None) };
    if stored.row.dynamically_registered {
        return Err(bad("This client was registered dynamically and belongs to its registrant").into());
    }
    let mut fields = fields(&client::object(&stored.key.1, &stored.row)?);
    fields.retain(|name, _| SETTABLE.contains_key(name));
    fields.extend((!stored.row.active).then(|| (DISABLED.to_owned(), true.into())));
    let secrets_ms = stored.row.secrets.iter().map(|secret| secret.created_ms).max().unwrap_or_default();
    Ok(Some(Item { secrets_ms, ..Item::new(&name, fields) }))
}

/// Builds a patch of the fields that differ. An omitted field is unset.
fn patch(wanted: &Fields, old: Option<&Item>, metadata: Option<&Secret>) -> Result<ClientPatch, Problem> {
    let (mut all, stored) = (wanted.clone(), old.map(|old| old.fields.clone()).unwrap_or_default());
    if let Some(field) = [SECRET, METADATA].into_iter().find(|field| all.contains_key(*field)) {
        return Err(bad(format!("{field}: must be given by reference, as {{file: PATH}} or {{env: VARIABLE}}")));
    }
    if let Some(field) = OWNER_FIELDS.into_iter().find(|field| all.contains_key(*field)) {
        return Err(bad(format!("{field}: a file cannot set it; use woadctl client update")));
    }
    all.entry(METHOD).or_insert_with(|| "client_secret_basic".into());
    // A new client would get the realm's default scopes, and lose them at the next apply.
    all.entry("scope").or_insert_with(|| "".into());
    let follows_metadata =
        |name: &str| metadata.is_some() && matches!(name, "redirect_uris" | "backchannel_logout_uri");
    for (name, value) in stored.iter().filter(|(name, _)| !follows_metadata(name)) {
        all.entry(name).or_insert_with(|| zero(value));
    }
    all.retain(|name, value| name != DISABLED && stored.get(name) != Some(value));
    Ok(ClientPatch {
        saml_metadata: metadata.map(|text| text.0.to_string()),
        allows_forward_references: true,
        ..parsed(&all)?
    })
}

pub(super) fn write(
    tx: &mut Tx<'_>,
    asking: &Asking,
    (name, wanted, secrets): (&str, &Fields, &BTreeMap<String, Secret>),
    old: Option<&Item>,
    random: &[u8; 64],
) -> Outcome<Written> {
    if let Some(other) = secrets.keys().find(|field| ![SECRET, METADATA].contains(&field.as_str())) {
        return Err(bad(format!("{other}: only {SECRET} and {METADATA} can be given by reference")).into());
    }
    let (id, realm, caller, mut written) = (id(name)?, asking.realm(tx)?, &asking.caller, Written::default());
    let unfit = || bad(format!("{SECRET}: must be {FEWEST_CHOSEN} to 512 printable ASCII characters"));
    let secret = secrets.get(SECRET).map(|text| ClientSecret::chosen(&text.0).ok_or_else(unfit)).transpose()?;
    let disabled =
        wanted.get(DISABLED).map_or(Some(false), Value::as_bool).ok_or_else(|| bad("disabled: must be true or false"))?;
    let mut fields = patch(wanted, old, secrets.get(METADATA))?;
    // Files from release 0.3 lack this field, and applying them must not remove roles from a client's tokens.
    if !wanted.contains_key("role_audiences")
        && asking.see(tx)?.client(&id)?.is_some_and(|client| client.row.has_legacy_role_access())
    {
        fields.role_audiences = None;
    }
    crate::clients::check_redirects(&fields)?;
    let application = |tx: &Tx<'_>| {
        Outcome::Ok(asking.see(tx)?.client(&id)?.and_then(|one| one.row.saml).map(|saml| saml.application))
    };
    let before = application(tx)?;
    if old.is_some() {
        client::update(tx, &realm, &id, &fields, caller).step()?;
    } else {
        let (new, drawn) =
            (NewClient { id: id.clone(), fields, dynamically_registered: false }, ClientSecret::from_random(random));
        client::create(tx, &realm, &new, secret.as_ref().unwrap_or(&drawn), caller).step()?;
    }
    if let Some(secret) = &secret {
        let differs = !client::has_secret(tx, &realm.key, &id, secret, caller)?;
        if differs {
            client::rotate_secret(tx, &realm.key, &id, secret, SecretEnds::Secret, caller).step()?;
        }
        written.secrets.extend((differs || old.is_none()).then(|| SECRET.to_owned()));
    }
    written.secrets.extend((application(tx)? != before).then(|| METADATA.to_owned()));
    client::set_active(tx, &realm.key, &id, !disabled, caller).step()?;
    Ok(written)
}

pub(super) fn delete(tx: &mut Tx<'_>, asking: &Asking, name: &str) -> Outcome<()> {
    Ok(client::delete(tx, &asking.realm, &id(name)?, &asking.caller).step()?)
}
