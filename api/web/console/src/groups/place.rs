//! `/groups/{id}/move`: moves a group, with its subgroups, to another parent.

use axum::response::Response;
use fluent_bundle::FluentArgs;
use woad_http::Services;
use woad_http::page::PageCall;
use woad_identity::GroupId;
use woad_identity::access::Right;
use woad_identity::group::{MAX_MOVED_MEMBERS, MoveGroupError, set_parent};
use woad_ui::error::PageError;
use woad_ui::faults::Faults;
use woad_ui::html::plain;
use woad_ui::input::Input;
use woad_ui::outcome::Outcome;
use woad_ui::question::Question;
use woad_ui::visitor::Visitor;

use super::choose::{self, Chosen, Reach};
use super::{About, undone_by};
use crate::referrers::name_error_key;

/// The form field for the new parent group.
const PARENT: &str = "parent";

fn path(about: &About) -> String {
    format!("{}/move", about.href())
}

async fn draw(visitor: &Visitor, about: &About, faults: Faults) -> Result<Response, PageError> {
    let lang = visitor.lang();
    let above = about.full_name.rsplit_once('/').map_or("", |(above, _)| above);
    let parent = Input {
        value: above.to_owned(),
        required: false,
        ..Input::line(PARENT, lang.text("group-page-parent"), "off")
    };
    let question = Question {
        title: lang.with("group-page-move-title", "group", about.row.name.as_str()),
        words: vec![plain(&lang.text("group-page-move-words"))],
        inputs: choose::inputs(visitor, parent, &Reach::All).await?,
        faults,
        submit: lang.text("group-page-move"),
        action: path(about),
        back: about.href(),
        ..Question::default()
    };
    visitor.ask(about.here, question).await
}

/// `GET /groups/{id}/move`.
pub(super) async fn show(services: Services, call: PageCall) -> Result<Response, PageError> {
    let visitor = Visitor::opening(services, call).await?;
    let about = About::open(&visitor, |_| Right::Provision).await?;
    draw(&visitor, &about, Faults::none()).await
}

fn fault(error: MoveGroupError) -> &'static str {
    match error {
        MoveGroupError::NotFound | MoveGroupError::NoSuchParent => "tree-unknown",
        MoveGroupError::Cycle => "group-page-move-cycle",
        MoveGroupError::NameTaken => "group-page-name-taken",
        MoveGroupError::Name(error) => name_error_key(&error),
        MoveGroupError::TooDeep | MoveGroupError::NameTooLong => "group-page-name-long",
        MoveGroupError::TooManyBelow => "group-page-move-below",
        MoveGroupError::TooManyMembers | MoveGroupError::TooManyMemberships | MoveGroupError::Member(_) => {
            "group-page-move-members"
        }
    }
}

/// `POST /groups/{id}/move`. Asks for confirmation if the move adds members to other groups.
pub(super) async fn submit(services: Services, call: PageCall) -> Result<Response, PageError> {
    let visitor = Visitor::sending(services, call).await?;
    let about = About::open(&visitor, |_| Right::Provision).await?;
    if visitor.only_shows() {
        return draw(&visitor, &about, Faults::none()).await;
    }
    let (lang, above) = (visitor.lang(), about.row.parent());
    let (parent, name): (Option<GroupId>, String) = match choose::chosen(&visitor, PARENT, &Reach::All).await? {
        Chosen::Nothing => (None, String::new()),
        Chosen::Group { id, full_name } => (Some(id), full_name),
        Chosen::Unknown => return draw(&visitor, &about, Faults::one(PARENT, lang.text("tree-unknown"))).await,
    };
    if parent == above {
        return visitor.tell(&about.href(), Outcome::good(lang.text("group-page-move-is"))).await;
    }
    let members = visitor.read(|view| {
        let members = visitor.see(view, Right::ReadGroup(about.id))?.members(about.id, None, MAX_MOVED_MEMBERS + 1)?;
        Ok(members.len())
    });
    let members = if parent.is_some() { members.await? } else { 0 };
    let sure = format!("{name}:{members}");
    if members > 0 && members <= MAX_MOVED_MEMBERS && !visitor.is_sure(&sure) {
        let mut args = FluentArgs::new();
        args.set("count", members);
        args.set("group", name.as_str());
        let question = Question {
            title: lang.with("group-page-move-sure", "group", about.row.name.as_str()),
            words: vec![plain(&lang.format("group-page-move-joins", &args))],
            submit: lang.text("group-page-move"),
            action: path(&about),
            fields: vec![(PARENT.to_owned(), name)],
            sure,
            back: about.href(),
            ..Question::default()
        };
        return visitor.ask(about.here, question).await;
    }
    let moved = visitor.transact(|tx| {
        Ok(set_parent(tx, visitor.realm(), about.id, parent, &visitor.caller)?.map(|done| done.map(drop)))
    });
    if let Err(error) = moved.await? {
        return draw(&visitor, &about, Faults::one(PARENT, lang.text(fault(error)))).await;
    }
    let outcome = Outcome::good(lang.text("group-page-moved"));
    // Offer undo only if no members were added to new ancestors, because they would stay there.
    let outcome = if members == 0 {
        let above = about.full_name.rsplit_once('/').map_or("", |(above, _)| above);
        undone_by(outcome, &path(&about), &[(PARENT, above)])
    } else {
        outcome
    };
    visitor.tell(&about.href(), outcome).await
}
