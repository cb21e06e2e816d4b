//! The token preview page.

use askama::Template;
use axum::response::Response;
use http::StatusCode;
use raft_store_core::{Abort, View};
use woad_http::Services;
use woad_http::page::{PageCall, PageFault};
use woad_identity::ClientId;
use woad_identity::access::Right;
use woad_identity::client::GrantType;
use woad_identity::scope::ScopeList;
use woad_identity::token::{Rehearsal, Verdict, rehearse};
use woad_ui::access_words::AccessWords;
use woad_ui::error::PageError;
use woad_ui::faults::Faults;
use woad_ui::input::{Input, Typed};
use woad_ui::menu::Place;
use woad_ui::scopes::OwnWords;
use woad_ui::shell::Shell;
use woad_ui::visitor::Visitor;
use woad_ui::{address, client_words, page};

use super::claims::Told;
use crate::applications;

/// The form field with the scopes that the client requests.
const SCOPE: &str = "scope";
/// The maximum length of the scope field, in characters.
const MAX_SCOPE: usize = 4096;

#[derive(Template)]
#[template(path = "try_it.html")]
struct TryTemplate {
    shell: Shell,
    heading: String,
    /// The URL and name of the client's page.
    back: Option<(String, String)>,
    /// The client ID; empty if no client was specified.
    client: String,
    /// The reason the client would get no token.
    refused: Option<String>,
    /// The scopes that the client would not get.
    left_out: Option<String>,
    access: Option<AccessWords>,
    told: Vec<Told>,
    scope: Input,
    faults: Faults,
}

/// The parameters of the query string.
struct Asked {
    client: Option<ClientId>,
    scopes: Option<ScopeList>,
}

fn template(visitor: &Visitor, view: &View<'_>, asked: &Asked, faults: &Faults) -> Result<Option<TryTemplate>, Abort> {
    let (lang, realm) = (visitor.lang(), &visitor.visit.call.realm);
    let who = (&visitor.session, &visitor.caller);
    let told = match rehearse(view, realm, asked.client.as_ref(), asked.scopes.as_ref(), who)? {
        Ok(told) => told,
        Err(_none) => return Ok(None),
    };
    let Rehearsal { client, explained, access_token, id_token, userinfo } = &told;
    let sees_all = visitor.has(view, Right::ReadClients)?;
    let name = client_words::name(client);
    let (heading, back) = match &asked.client {
        None => (lang.text("try-it-heading"), None),
        Some(id) => {
            let own = || address::below("/account/applications/own", id.as_str());
            let href = if sees_all { applications::href(id, "") } else { own() };
            let signs_in =
                [GrantType::AuthorizationCode, GrantType::DeviceCode].iter().any(|one| client.row.may_use(*one));
            let key = if signs_in { "try-it-heading-of" } else { "try-it-heading-service" };
            (lang.with(key, "name", name), Some((href, name.to_owned())))
        }
    };
    let left_out = explained.scopes.iter().filter(|one| matches!(one.verdict, Verdict::Dropped(_)));
    let left_out: Vec<&str> = left_out.map(|one| one.scope.as_str()).collect();
    let access = match &explained.outcome {
        Ok(scopes) => Some(AccessWords::of(lang, &OwnWords::of(view, &realm.key)?, &realm.row, &client.row, scopes)?),
        Err(_) => None,
    };
    let all = [
        Told::of(lang, "id-token", ("try-it-id-token", "try-it-id-token-words"), id_token),
        Told::of(lang, "userinfo", ("try-it-userinfo", "try-it-userinfo-words"), userinfo),
        Told::of(lang, "access-token", ("try-it-access-token", "try-it-access-token-words"), access_token),
    ];
    let named = asked.scopes.as_ref().map(ToString::to_string);
    let is_own = asked.client.is_none() || !sees_all;
    Ok(Some(TryTemplate {
        shell: visitor.shell(view, if is_own { Place::OwnApplications } else { Place::Applications })?,
        heading,
        back,
        client: asked.client.as_ref().map(ToString::to_string).unwrap_or_default(),
        refused: told.refused().map(|why| lang.with("try-it-refused", "why", why.to_string())),
        left_out: (!left_out.is_empty()).then(|| lang.with("try-it-left-out", "scopes", left_out.join(" "))),
        access,
        told: all.into_iter().flatten().collect(),
        scope: Input {
            typed: Typed::Line("url"),
            value: if faults.is_empty() {
                named.unwrap_or_else(|| client.row.scope.clone())
            } else {
                visitor.asked(SCOPE).to_owned()
            },
            hint: lang.text("try-it-scope-hint"),
            max: MAX_SCOPE,
            ..Input::line(SCOPE, lang.text("try-it-scope-label"), "off")
        },
        faults: faults.clone(),
    }))
}

/// Renders the token preview page.
pub(super) async fn show(services: Services, call: PageCall) -> Result<Response, PageError> {
    let visitor = Visitor::opening(services, call).await?;
    let none = || visitor.visit.fail(PageFault::NotFound);
    let client = match visitor.asked("client") {
        "" => None,
        id => Some(ClientId::parse(id).map_err(|_| none())?),
    };
    let (scopes, faults) = match visitor.asked(SCOPE) {
        "" => (None, Faults::none()),
        text => match ScopeList::parse(text) {
            Ok(scopes) => (Some(scopes), Faults::none()),
            Err(_) => (None, Faults::one(SCOPE, visitor.lang().text("try-it-no-scopes"))),
        },
    };
    let asked = Asked { client, scopes };
    let template = visitor.read(|view| template(&visitor, view, &asked, &faults)).await?.ok_or_else(none)?;
    let status = if faults.is_empty() { StatusCode::OK } else { StatusCode::BAD_REQUEST };
    Ok(page::show_console(status, &template))
}
