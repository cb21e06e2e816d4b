//! `GET /account/applications`.

use askama::Template;
use askama::filters::Safe;
use axum::response::Response;
use http::StatusCode;
use raft_store_core::{Abort, View};
use woad_http::Services;
use woad_http::page::PageCall;
use woad_identity::access::{Right, Seen};
use woad_identity::consent::Access;
use woad_identity::realm::{Realm, Registrants};
use woad_ui::access_words::AccessWords;
use woad_ui::error::PageError;
use woad_ui::menu::Place;
use woad_ui::moment::{self, Moment};
use woad_ui::scopes::OwnWords;
use woad_ui::shell::Shell;
use woad_ui::text::Lang;
use woad_ui::visitor::Visitor;
use woad_ui::{client_words, page};

use super::{create, csrf, href};

#[derive(Template)]
#[template(path = "own_applications.html")]
struct ApplicationsTemplate {
    shell: Shell,
    csrf: String,
    heading: String,
    allowed: Vec<Allowed>,
    /// Whether more clients have access than are shown.
    more: bool,
    own: Vec<Own>,
    /// The URL for registering a client; `None` if the realm allows no registration.
    new: Option<&'static str>,
}

/// A client with access to the account, through a remembered consent, refresh tokens or both.
struct Allowed {
    id: String,
    name: String,
    access: AccessWords,
    audiences: Option<Safe<String>>,
    since: Moment,
    until: Option<Moment>,
    /// A note on how the client obtained access, if that is unusual.
    note: Option<String>,
    /// The label of the revoke button, including the client's name.
    withdraw: String,
}

/// A client that the user owns.
struct Own {
    name: String,
    /// `None` if the client is suspended and cannot be edited.
    href: Option<String>,
    /// The day the client will be deleted unless it is used.
    ends: Option<String>,
}

impl Allowed {
    fn of(view: &View<'_>, lang: Lang, own: &OwnWords, realm: &Realm, access: &Access) -> Result<Self, Abort> {
        let name = client_words::name(&access.client).to_owned();
        let note = if access.client.row.approved_for_everybody {
            Some("own-applications-vouched")
        } else {
            (!access.remembered).then_some("own-applications-once")
        };
        Ok(Self {
            id: access.client.key.1.to_string(),
            access: AccessWords::of(lang, own, realm, &access.client.row, &access.scopes)?,
            audiences: client_words::audiences(
                view,
                &access.client.key.0,
                lang,
                (&access.audiences, &access.client.row.role_audiences),
            )?,
            since: moment::day(lang, access.since_ms),
            until: access.until_ms.map(|until| moment::minute(lang, until)),
            note: note.map(|key| lang.text(key)),
            withdraw: lang.with("own-applications-withdraw-name", "name", name.as_str()),
            name,
        })
    }
}

fn own(visitor: &Visitor, seen: Seen<'_, View<'_>>) -> Result<Vec<Own>, Abort> {
    let mut all = Vec::new();
    for id in seen.clients_of(visitor.id())? {
        let Some(client) = seen.client(&id)? else { continue };
        let ends_ms = seen.registration(&id)?.map_or(0, |registration| registration.ends_ms);
        let ends = || visitor.lang().with("own-applications-ends", "day", moment::day(visitor.lang(), ends_ms).words);
        all.push(Own {
            name: client_words::name(&client).to_owned(),
            href: client.row.active.then(|| href(&id)),
            ends: (ends_ms != 0).then(ends),
        });
    }
    all.sort_by_cached_key(|one| one.name.to_lowercase());
    Ok(all)
}

pub(super) async fn show(services: Services, call: PageCall) -> Result<Response, PageError> {
    let visitor = Visitor::opening(services, call).await?;
    let (lang, realm) = (visitor.lang(), &visitor.visit.call.realm);
    let template = visitor.read(|view| {
        let seen = visitor.see(view, Right::ActFor(visitor.id()))?;
        let (accesses, words) = (seen.accesses(visitor.id())?, OwnWords::of(view, &realm.key)?);
        let allowed = accesses.clients.iter().map(|access| Allowed::of(view, lang, &words, &realm.row, access));
        let allowed = allowed.collect::<Result<Vec<_>, _>>()?;
        let shell = visitor.shell(view, Place::OwnApplications)?;
        Ok(ApplicationsTemplate {
            csrf: csrf(&shell),
            heading: lang.with("own-applications-count", "count", allowed.len()),
            allowed,
            more: accesses.more,
            own: own(&visitor, seen)?,
            new: (realm.row.registrants()? != Registrants::Nobody).then_some(create::PATH),
            shell,
        })
    });
    Ok(page::show_console(StatusCode::OK, &template.await?))
}
