//! `GET /applications/{id}`: shows a client, its usage and the available actions.

use askama::Template;
use axum::response::Response;
use http::StatusCode;
use raft_store_core::{Abort, Stored, View};
use woad_http::Services;
use woad_http::page::PageCall;
use woad_identity::access::{Right, Seen, manages_client};
use woad_identity::client::registration::MAX_OWNERS;
use woad_identity::client::{Clients, GrantType};
use woad_identity::consent::Users;
use woad_identity::discovery::endpoint;
use woad_identity::saml::METADATA_PATH;
use woad_identity::user::Users as People;
use woad_identity::{ClientId, UserId, access};
use woad_ui::client_words::{self, ClientWords};
use woad_ui::error::PageError;
use woad_ui::menu::Place;
use woad_ui::moment::{self, Moment};
use woad_ui::page;
use woad_ui::scopes::OwnWords;
use woad_ui::shell::Shell;
use woad_ui::text::Lang;
use woad_ui::visitor::Visitor;

use super::kind::Kind;
use super::{gone, href, named, users_words};

#[derive(Template)]
#[expect(clippy::struct_excessive_bools, reason = "each flag shows or hides a part of the page")]
#[template(path = "application_page.html")]
struct PageTemplate {
    shell: Shell,
    csrf: String,
    name: String,
    description: String,
    /// The base URL of the client's pages and forms.
    at: String,
    kind: String,
    users: String,
    /// The day of last use; `None` if never used.
    used: Option<Moment>,
    /// The day the client was suspended, if it is.
    suspended: Option<Moment>,
    /// Whether users are not asked for consent.
    approved: bool,
    registered: bool,
    /// The day the client will be deleted unless it is used before then.
    ends: Option<Moment>,
    words: ClientWords,
    id: String,
    /// The other clients whose roles this client receives.
    role_audiences: String,
    issuer: String,
    /// For a SAML client: its entity ID and the URL of the realm's metadata.
    saml: Option<(String, String)>,
    addresses: Vec<String>,
    /// The day the secret was generated.
    secret: Option<Moment>,
    /// Whether the client needs a secret but has none yet.
    lacks_secret: bool,
    uses_secret: bool,
    owners: Vec<Owner>,
    takes_owners: bool,
    /// Whether the caller may edit the client.
    manages: bool,
    /// The URL of the page that previews a sign-in to this client.
    tries: Option<String>,
}

/// An owner of the client.
struct Owner {
    id: String,
    name: String,
    /// The URL of the owner's page, if the caller may read users.
    href: Option<String>,
    /// Whether the owner's status keeps the client from getting the scopes that its owners chose.
    blocks_scopes: bool,
}

impl Owner {
    fn of(id: UserId, person: Option<&Stored<People>>, sees_people: bool, blocks_scopes: bool) -> Self {
        let name = person.map(|person| match person.row.display_name.as_str() {
            "" => person.row.user_name.clone(),
            name => name.to_owned(),
        });
        let href = person.filter(|_| sees_people).map(|_| format!("/people/{id}"));
        Self { id: id.to_string(), name: name.unwrap_or_else(|| id.to_string()), href, blocks_scopes }
    }
}

/// Renders a client's page.
pub(super) async fn show(services: Services, call: PageCall) -> Result<Response, PageError> {
    let visitor = Visitor::opening(services, call).await?;
    let id = named(&visitor)?;
    let template = visitor.read(|view| template(&visitor, view, &id)).await?;
    Ok(page::show_console(StatusCode::OK, &template.ok_or_else(|| gone(&visitor))?))
}

fn template(visitor: &Visitor, view: &View<'_>, id: &ClientId) -> Result<Option<PageTemplate>, Abort> {
    let (lang, realm) = (visitor.lang(), &visitor.visit.call.realm);
    let seen = visitor.see(view, Right::ReadClients)?;
    let Some(client) = seen.client(id)? else { return Ok(None) };
    let shell = visitor.shell(view, Place::Applications)?;
    let manages = manages_client(view, &realm.key, &visitor.caller, id)?;
    let owners = owners(visitor, view, seen, &client)?;
    let (row, method) = (&client.row, client.row.auth_method()?);
    let registration = seen.registration(id)?;
    let own = OwnWords::of(view, &realm.key)?;
    let uses_secret = method.needs_secret() && row.saml.is_none();
    let tries = row.active && row.saml.is_none() && row.may_use(GrantType::AuthorizationCode);
    Ok(Some(PageTemplate {
        csrf: shell.menu.as_ref().map(|menu| menu.csrf.clone()).unwrap_or_default(),
        shell,
        name: client_words::name(&client).to_owned(),
        description: row.client_description.clone(),
        at: href(id, ""),
        kind: Kind::of(row)?.words(lang),
        users: match seen.users_of(id)? {
            Users::Some(0) => String::new(),
            users => users_words(lang, users),
        },
        used: (row.last_used_ms != 0).then(|| moment::day(lang, row.last_used_ms)),
        suspended: (!row.active).then(|| moment::day(lang, row.status_changed_ms)),
        approved: row.approved_for_everybody,
        registered: row.dynamically_registered,
        ends: registration.filter(|row| row.ends_ms != 0).map(|row| moment::day(lang, row.ends_ms)),
        words: words(lang, &own, visitor, &client)?,
        id: id.to_string(),
        role_audiences: if row.has_all_role_audiences() {
            lang.text("consent-any-application")
        } else {
            row.role_audiences.join(", ")
        },
        issuer: realm.row.issuer.clone(),
        saml: (row.saml.as_ref())
            .map(|saml| (saml.application.entity_id.clone(), endpoint(&realm.row.issuer, METADATA_PATH))),
        addresses: row.redirect_uris.clone(),
        secret: row.secrets.iter().map(|secret| secret.created_ms).max().map(|ms| moment::day(lang, ms)),
        lacks_secret: uses_secret && row.secrets.is_empty(),
        uses_secret,
        takes_owners: owners.len() < MAX_OWNERS,
        owners,
        manages,
        tries: tries.then(|| woad_ui::address::of("/try", &[("client", id.as_str())])),
    }))
}

fn words(lang: Lang, own: &OwnWords, visitor: &Visitor, client: &Stored<Clients>) -> Result<ClientWords, Abort> {
    ClientWords::new(lang, own, &visitor.visit.call.realm.row, client, &client.row.scopes()?)
}

fn owners(
    visitor: &Visitor,
    view: &View<'_>,
    seen: Seen<'_, View<'_>>,
    client: &Stored<Clients>,
) -> Result<Vec<Owner>, Abort> {
    let sees_people = access::which(view, visitor.realm(), &visitor.caller, &[Right::ReadPeople])? == [true];
    let blocked = seen.blocked_owners(client)?;
    let owner = |id: UserId| Ok(Owner::of(id, seen.user(id)?.as_ref(), sees_people, blocked.contains(&id)));
    seen.owners(&client.key.1)?.into_iter().map(owner).collect()
}
