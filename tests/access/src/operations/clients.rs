//! Clients, as administrators and their owners manage them. A client's secret and token derive from its ID.

use woad_admin_api::client::ClientTemplate;
use woad_identity::clients::client::registration::{self, ClientMetadata, ManagementRequest, NewCredentials};
use woad_identity::clients::client::{self, ClientObject, ClientPatch, NewClient, RevocationScope};
use woad_identity::opaque_token::OpaqueToken;
use woad_identity::unchecked;
use woad_test_realm::client_secret;

use super::Performer::{Administrator, ClientAdministrator, ClientOwner, Member, Visitor};
use super::{Call, Operation};
use crate::outcome::{StepResult, require};
use crate::world::{BROWSER_GRANTS, CLI_CLIENT, PROXY_ORIGIN, REDIRECT_URI, TOKEN_EXCHANGE_GRANT, World};

const INITIAL_SCOPES: &str = "openid offline_access storage.read:/";

pub(super) const OPERATIONS: &[Operation] = &[
    Operation::new("delete client <client>", ClientAdministrator, 2, |world, call| {
        let id = call.client(0)?;
        world.change(|tx, realm| client::delete(tx, &realm.key, &id, &call.caller))
    }),
    Operation::new("create client <new-client>", ClientAdministrator, 5, |world, call| {
        let fields = ClientPatch {
            client_name: Some(call.word(0).into()),
            grant_types: Some(edit(BROWSER_GRANTS, "gain", TOKEN_EXCHANGE_GRANT)),
            redirect_uris: Some(vec![REDIRECT_URI.into()]),
            scope: Some(INITIAL_SCOPES.into()),
            reuse_refresh_token: Some(false),
            ..ClientPatch::default()
        };
        let new = NewClient { id: call.client(0)?, fields, dynamically_registered: false };
        world.change(|tx, realm| client::create(tx, realm, &new, &client_secret(call.word(0)), &call.caller))
    }),
    Operation::new("register client <new-client> with <client_credentials|authorization_code>", Member, 3, register),
    Operation::new(
        "register client <new-client> anonymously with <client_credentials|authorization_code>",
        Visitor,
        2,
        register,
    ),
    Operation::new("let <client> <gain|gain|lose> the scope <scope>", ClientAdministrator, 3, edit_scopes),
    Operation::new("let <client> <gain|gain|lose> the scope <admin-scope>", ClientAdministrator, 7, edit_scopes),
    Operation::new(
        "let <client> <gain|gain|lose> the grant <client_credentials|client_credentials|password>",
        ClientAdministrator,
        4,
        |world, call| {
            let grants = edit(load(world, call)?.grant_types, call.word(1), call.word(2));
            update(world, call, &ClientPatch { grant_types: Some(grants), ..ClientPatch::default() })
        },
    ),
    Operation::new(
        "let <client> <gain|gain|lose> the role audience <client>",
        ClientAdministrator,
        4,
        |world, call| {
            let audiences = edit(load(world, call)?.role_audiences, call.word(1), call.word(2));
            update(world, call, &ClientPatch { role_audiences: Some(audiences), ..ClientPatch::default() })
        },
    ),
    Operation::new("let <client> <require|require|waive> MFA", ClientAdministrator, 3, |world, call| {
        update(
            world,
            call,
            &ClientPatch { require_second_factor: Some(call.word(1) == "require"), ..ClientPatch::default() },
        )
    }),
    Operation::new("let <client> <gain|gain|lose> the access group <group>", ClientAdministrator, 4, |world, call| {
        let groups = edit(load(world, call)?.access_groups, call.word(1), &call.group(2)?.to_string());
        update(
            world,
            call,
            &ClientPatch { restrict_access: Some(true), access_groups: Some(groups), ..ClientPatch::default() },
        )
    }),
    Operation::new("let <client> <gain|gain|lose> the access role <role>", ClientAdministrator, 3, |world, call| {
        let roles = edit(load(world, call)?.access_roles, call.word(1), call.role(2)?.name());
        update(
            world,
            call,
            &ClientPatch { restrict_access: Some(true), access_roles: Some(roles), ..ClientPatch::default() },
        )
    }),
    Operation::new("let <client> <gain|gain|lose> a proxy", ClientAdministrator, 3, |world, call| {
        let origins = edit(load(world, call)?.forward_auth_origins, call.word(1), PROXY_ORIGIN);
        update(world, call, &ClientPatch { forward_auth_origins: Some(origins), ..ClientPatch::default() })
    }),
    Operation::new("open <client> to all users", ClientAdministrator, 7, |world, call| {
        let patch = ClientPatch {
            restrict_access: Some(false),
            access_groups: Some(Vec::new()),
            access_roles: Some(Vec::new()),
            ..ClientPatch::default()
        };
        update(world, call, &patch)
    }),
    Operation::new("let <client> <gain|gain|lose> the owner <user>", ClientAdministrator, 6, |world, call| {
        let (id, user) = (call.client(0)?, call.user(2)?);
        match call.word(1) {
            "gain" => world.change(|tx, realm| registration::add_owner(tx, &realm.key, &id, user, &call.caller)),
            _ => world.change(|tx, realm| registration::remove_owner(tx, &realm.key, &id, user, &call.caller)),
        }
    }),
    Operation::new("edit <client> to <gain|gain|lose> <grant-or-scope>", ClientOwner, 8, edit_as_owner),
    Operation::new("renew the secret of <client>", ClientOwner, 2, |world, call| {
        let id = call.client(0)?;
        world.change(|tx, realm| {
            registration::renew_secret(tx, &realm.key, &id, &client_secret(call.word(0)), &call.caller)
        })
    }),
    Operation::new("unregister <client>", ClientOwner, 1, |world, call| {
        let request = ManagementRequest { id: &call.client(0)?, token: None };
        world.change(|tx, realm| registration::remove(tx, &realm.key, request, &call.caller))
    }),
    Operation::new("rotate the secret of <client>", ClientAdministrator, 2, |world, call| {
        let (id, secret) = (call.client(0)?, client_secret(call.word(0)));
        world.change(|tx, realm| {
            client::rotate_secret(tx, &realm.key, &id, &secret, RevocationScope::SecretOnly, &call.caller)
        })
    }),
    Operation::new("issue a registration token for <client>", ClientAdministrator, 1, |world, call| {
        let (id, token) = (call.client(0)?, credentials(call).token);
        world.change(|tx, realm| registration::set_token(tx, &realm.key, &id, Some(&token), &call.caller))
    }),
    Operation::new("claim <client> with its registration token", Member, 2, |world, call| {
        let token = credentials(call).token;
        let request = ManagementRequest { id: &call.client(0)?, token: Some(token.reveal()) };
        world.journal.registration_token_of = Some(call.word(0).into());
        world.change(|tx, realm| registration::redeem(tx, &realm.key, request, &call.caller))
    }),
    Operation::new("<disable|enable|enable> client <client>", ClientAdministrator, 3, |world, call| {
        let id = call.client(1)?;
        world.change(|tx, realm| client::set_active(tx, &realm.key, &id, call.word(0) == "enable", &call.caller))
    }),
    Operation::new("allow woadctl login", Administrator, 0, |world, call| {
        let template: ClientPatch = serde_json::from_value(ClientTemplate::Woadctl.default_fields().into()).unwrap();
        let fields = ClientPatch { client_name: Some(CLI_CLIENT.into()), ..template };
        let new = NewClient { id: CLI_CLIENT.parse().unwrap(), fields, dynamically_registered: false };
        world.change(|tx, realm| client::create(tx, realm, &new, &client_secret(CLI_CLIENT), &call.caller))
    }),
];

/// Returns a list with an entry (`gain`) or without it (`lose`).
fn edit(list: impl IntoIterator<Item = impl Into<String>>, verb: &str, entry: &str) -> Vec<String> {
    list.into_iter()
        .map(Into::into)
        .filter(|other| other != entry)
        .chain((verb == "gain").then(|| entry.to_owned()))
        .collect()
}

fn credentials(call: &Call<'_>) -> NewCredentials {
    NewCredentials {
        secret: client_secret(call.word(0)),
        token: OpaqueToken::from_random(&[call.word(0).as_bytes()[0]; 32]),
    }
}

fn load(world: &World, call: &Call<'_>) -> StepResult<ClientObject> {
    let id = call.client(0)?;
    let stored = require(world.query(|view, realm| unchecked::client::get(view, &realm.key, &id))?, "such client")?;
    Ok(client::to_object(&id, &stored.row).unwrap())
}

pub(super) fn update(world: &mut World, call: &Call<'_>, patch: &ClientPatch) -> StepResult {
    let id = call.client(0)?;
    world.change(|tx, realm| client::update(tx, realm, &id, patch, &call.caller))
}

fn edit_scopes(world: &mut World, call: &Call<'_>) -> StepResult {
    let scopes = edit(load(world, call)?.scope.split(' '), call.word(1), call.word(2));
    update(world, call, &ClientPatch { scope: Some(scopes.join(" ")), ..ClientPatch::default() })
}

fn metadata(call: &Call<'_>, grants: Vec<String>, scope: String) -> ClientMetadata {
    ClientMetadata {
        client_name: Some(call.word(0).into()),
        redirect_uris: Some(vec![REDIRECT_URI.into()]),
        grant_types: Some(grants),
        scope: Some(scope),
        ..ClientMetadata::default()
    }
}

fn register(world: &mut World, call: &Call<'_>) -> StepResult {
    // A node generates the ID of a registered client, so it is never in use.
    let id = require(call.client(0).ok().filter(|id| !call.facts.clients.contains_key(id.as_str())), "free client ID")?;
    let metadata = metadata(call, edit(BROWSER_GRANTS, "gain", call.word(1)), INITIAL_SCOPES.into());
    world.change(|tx, realm| registration::register(tx, realm, &id, &metadata, &credentials(call), &call.caller))
}

/// Changes a grant or a scope through the registration API (RFC 7592).
fn edit_as_owner(world: &mut World, call: &Call<'_>) -> StepResult {
    let (current, verb, entry) = (load(world, call)?, call.word(1), call.word(2));
    let metadata = match entry {
        "client_credentials" | "password" => metadata(call, edit(current.grant_types, verb, entry), current.scope),
        _ => metadata(
            call,
            current.grant_types.into_iter().map(str::to_owned).collect(),
            edit(current.scope.split(' '), verb, entry).join(" "),
        ),
    };
    let request = ManagementRequest { id: &call.client(0)?, token: None };
    world.change(|tx, realm| registration::replace(tx, realm, request, &metadata, &credentials(call), &call.caller))
}
