//! `/settings/mails/{letter}/{language}`: edits an email template, with a preview.

use askama::Template;
use axum::response::Response;
use fluent_bundle::FluentArgs;
use http::StatusCode;
use raft_store_core::TxDecision;
use serde_json::Value;
use woad_enrolment::letter::own::{self, Place as At, Text, TextError};
use woad_enrolment::letter::{Letter, MAX_SOURCE, Written as Mail};
use woad_http::Services;
use woad_http::page::{PageCall, PageFault, UploadCall};
use woad_identity::access::Right;
use woad_ui::error::PageError;
use woad_ui::faults::Faults;
use woad_ui::input::{Input, Typed};
use woad_ui::menu::Place;
use woad_ui::outcome::Outcome;
use woad_ui::page;
use woad_ui::shell::Shell;
use woad_ui::text::Lang;
use woad_ui::visitor::Visitor;
use woad_ui::written::Written;

use super::change::here;
use super::letters;

const TEXT: &str = "lines-text";
/// The form field for actions other than saving.
const ACT: &str = "act";
const PREVIEW: &str = "preview";
const RESET: &str = "reset";

#[derive(Template)]
#[template(path = "settings_mail.html")]
struct MailTemplate {
    shell: Shell,
    csrf: String,
    by: String,
    title: String,
    action: String,
    languages: Vec<(String, String, bool)>,
    input: Input,
    faults: Faults,
    /// The variables that the template can use, each with an example.
    values: Vec<(String, String)>,
    /// Whether the organisation has customised the template.
    replaced: bool,
    mail: Option<Mail>,
}

/// Parses the kind of email and the language from the path.
fn at(visitor: &Visitor) -> Result<At, PageError> {
    At::parse(visitor.path(0), visitor.path(1)).map_err(|_| visitor.visit.fail(PageFault::NotFound))
}

/// Returns the URL of this page.
fn href(visitor: &Visitor) -> String {
    format!("/settings/mails/{}/{}", visitor.path(0), visitor.path(1))
}

fn said(lang: Lang, error: &TextError) -> String {
    let TextError::Template(fault) = error else { return lang.text("register-wrong") };
    let mut args = FluentArgs::new();
    args.set("line", fault.line.to_string());
    args.set("what", fault.what.as_str());
    lang.format("settings-mail-fault", &args)
}

/// Returns the variables that a template can use, in template syntax, each with an example.
fn values(letter: Letter) -> Vec<(String, String)> {
    let shown = |value: Value| match value {
        Value::String(text) => text,
        other => other.to_string(),
    };
    let own = letter.samples().into_iter().map(|one| (one.name, shown(one.value)));
    let always = [("organisation", String::new()), ("name", "Mira Vogt".to_owned())];
    always.into_iter().chain(own).map(|(name, example)| (format!("{{{{ {name} }}}}"), example)).collect()
}

async fn draw(visitor: &Visitor, at: &At, mut faults: Faults) -> Result<Response, PageError> {
    let (lang, form) = (visitor.lang(), visitor.form());
    let found = visitor.read(|view| {
        visitor.see(view, Right::Administer)?;
        let (realm, caller) = (here(view, visitor)?, &visitor.caller);
        let Ok(text) = own::show(view, &realm.key, at, caller)? else { return Ok(None) };
        let all = own::list(view, &realm.key, caller)?;
        let languages: Vec<String> =
            all.into_iter().filter(|other| other.letter == text.letter).map(|other| other.language).collect();
        let mail = own::preview(view, &realm, at, form.get(TEXT), caller)?;
        Ok(Some((visitor.shell(view, Place::Settings)?, text, languages, mail)))
    });
    let Some((shell, text, languages, mail)) = found.await? else {
        return Err(visitor.visit.fail(PageFault::NotFound));
    };
    if let Err(error) = &mail {
        faults.add(TEXT, said(lang, error));
    }
    let Text { letter, language, replaced, source } = text;
    let input = Input {
        typed: Typed::Lines,
        max: MAX_SOURCE,
        hint: lang.text("settings-mail-text-hint"),
        required: true,
        ..Input::stored(TEXT, lang.text("settings-mail-text"), source.trim_end())
    };
    let now = input.was.clone();
    let typed = input.typed_in(form);
    let tab = |tag: String| {
        let name = Lang::ALL
            .into_iter()
            .find(|known| known.tag() == tag)
            .map_or_else(|| tag.clone(), |known| known.name().to_owned());
        (format!("/settings/mails/{}/{tag}", letter.name()), name, tag == language)
    };
    let failed = !faults.is_empty();
    let template = MailTemplate {
        csrf: shell.menu.as_ref().map(|menu| menu.csrf.clone()).unwrap_or_default(),
        by: visitor.id().to_string(),
        title: letters::name(lang, letter),
        action: href(visitor),
        languages: languages.into_iter().map(tab).collect(),
        // A user who has seen the conflicting text may overwrite it.
        input: if failed { Input { was: now, ..typed } } else { typed },
        values: values(letter),
        replaced,
        mail: mail.ok(),
        shell: Shell { failed, ..shell },
        faults,
    };
    Ok(page::show_console(if failed { StatusCode::BAD_REQUEST } else { StatusCode::OK }, &template))
}

/// `GET /settings/mails/{letter}/{language}`.
pub(super) async fn show(services: Services, call: PageCall) -> Result<Response, PageError> {
    let visitor = Visitor::opening(services, call).await?;
    let at = at(&visitor)?;
    draw(&visitor, &at, Faults::none()).await
}

/// `POST /settings/mails/{letter}/{language}`.
pub(super) async fn submit(services: Services, call: UploadCall) -> Result<Response, PageError> {
    let visitor = Visitor::sending(services, call.page).await?;
    let (at, lang, act) = (at(&visitor)?, visitor.lang(), visitor.form().get(ACT));
    if visitor.only_shows() || act == Some(PREVIEW) {
        return draw(&visitor, &at, Faults::none()).await;
    }
    if act == Some(RESET) {
        // On a repeated submission the default template is already in place.
        let reset =
            visitor.transact(|tx| Ok(own::reset(tx, visitor.realm(), &at, &visitor.caller)?.map(|done| done.is_ok())));
        reset.await?;
        return visitor.tell(&href(&visitor), Outcome::good(lang.text("settings-mail-is-usual"))).await;
    }
    let done = visitor.transact(|tx| {
        let realm = here(tx, &visitor)?;
        let now = own::show(tx, &realm.key, &at, &visitor.caller)?;
        let (now, had_own) = now.map(|text| (text.source, text.replaced)).unwrap_or_default();
        let new = match Written::of(visitor.form(), TEXT, &now) {
            Written::Same => return Ok(TxDecision::NoWrite(Ok(had_own))),
            Written::Clash(theirs) => {
                return Ok(TxDecision::NoWrite(Err(lang.with("field-clash", "theirs", theirs))));
            }
            Written::New(new) => new,
        };
        let done = own::set(tx, &realm, &at, &new, &visitor.caller)?;
        Ok(done.map(|done| done.map(|()| had_own).map_err(|error| said(lang, &error))))
    });
    match done.await? {
        Ok(had_own) => {
            let outcome = Outcome::good(lang.text("settings-mail-saved"));
            // Undo resets to the default template. It is not offered after a custom one, which would not fit into a
            // URL.
            let outcome = if had_own { outcome } else { outcome.with_undo(href(&visitor), &[(ACT, RESET)]) };
            visitor.tell(&href(&visitor), outcome).await
        }
        Err(words) => draw(&visitor, &at, Faults::one(TEXT, words)).await,
    }
}
