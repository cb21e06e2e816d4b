//! Handlers for the email templates of a realm.

use axum::Json;
use schemars::JsonSchema;
use serde::Serialize;
use woad_admin_api::letter::LetterText;
use woad_enrolment::letter::own::{self, Place, Text, TextError};
use woad_enrolment::letter::{Letter, Written};
use woad_http::Problem;
use woad_identity::DomainError;
use woad_identity::step::Step as _;

use crate::call::{Call, ClusterCall};

/// An email template, without its content.
#[derive(Serialize, JsonSchema)]
struct TextView {
    letter: &'static str,
    language: String,
    /// Whether the realm has overridden the default template.
    replaced: bool,
    /// A description of when the email is sent.
    when: &'static str,
    /// The variables that the template can use.
    values: Vec<ValueView>,
}

/// A template variable.
#[derive(Serialize, JsonSchema)]
struct ValueView {
    name: &'static str,
    /// Whether the variable may be missing, so that the template must test for it with `{% if … %}`.
    optional: bool,
}

fn values(letter: Letter) -> Vec<ValueView> {
    let always = ["organisation", "name"].map(|name| ValueView { name, optional: name == "name" });
    let own = letter.samples().into_iter().map(|one| ValueView { name: one.name, optional: one.optional });
    always.into_iter().chain(own).collect()
}

impl TextView {
    fn of(text: Text) -> (Self, String) {
        let Text { letter, language, replaced, source } = text;
        let view = Self { letter: letter.name(), language, replaced, when: letter.when(), values: values(letter) };
        (view, source)
    }
}

/// All email templates of a realm.
#[derive(Serialize, JsonSchema)]
pub(crate) struct TextList {
    letters: Vec<TextView>,
}

/// An email template with its content.
#[derive(Serialize, JsonSchema)]
pub(crate) struct WholeText {
    #[serde(flatten)]
    of: TextView,
    /// The template source for the subject and body.
    text: String,
}

/// An email as a user would receive it.
#[derive(Serialize, JsonSchema)]
pub(crate) struct Preview {
    subject: String,
    text: String,
}

fn refused(error: TextError) -> Problem {
    DomainError::from(error).into()
}

/// Parses the email kind and the language in the request path.
fn place(call: &ClusterCall) -> Result<Place, Problem> {
    Place::parse(call.parameter(1), call.parameter(2)).map_err(refused)
}

pub(crate) async fn list(call: Call) -> Result<Json<TextList>, Problem> {
    let all = call.read(|view| Ok(own::list(view, &call.realm(view)?.key, &call.caller)?));
    Ok(Json(TextList { letters: all.await?.into_iter().map(|text| TextView::of(text).0).collect() }))
}

pub(crate) async fn show(call: Call) -> Result<Json<WholeText>, Problem> {
    let place = place(&call)?;
    let found = call.read(|view| Ok(own::show(view, &call.realm(view)?.key, &place, &call.caller)?.map_err(refused)?));
    let (of, text) = TextView::of(found.await?);
    Ok(Json(WholeText { of, text }))
}

pub(crate) async fn set(call: Call<LetterText>) -> Result<(), Problem> {
    let place = place(&call)?;
    let set = call.transact(|tx| {
        let realm = call.realm(tx)?;
        Ok(own::set(tx, &realm, &place, &call.body.text, &call.caller).step()?)
    });
    set.await.map(drop)
}

pub(crate) async fn reset(call: Call) -> Result<(), Problem> {
    let place = place(&call)?;
    let reset = call.transact(|tx| {
        let realm = call.realm(tx)?.key;
        Ok(own::reset(tx, &realm, &place, &call.caller).step()?)
    });
    reset.await.map(drop)
}

async fn rendered(call: &ClusterCall, text: Option<&str>) -> Result<Json<Preview>, Problem> {
    let place = place(call)?;
    let written =
        call.read(|view| Ok(own::preview(view, &call.realm(view)?, &place, text, &call.caller)?.map_err(refused)?));
    let Written { subject, text } = written.await?;
    Ok(Json(Preview { subject, text }))
}

pub(crate) async fn preview(call: Call) -> Result<Json<Preview>, Problem> {
    rendered(&call, None).await
}

pub(crate) async fn preview_of(call: Call<LetterText>) -> Result<Json<Preview>, Problem> {
    rendered(&call, Some(&call.body.text)).await
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use crate::testing::World;

    const PATH: &str = "/v1/realms/vo/letters";

    #[tokio::test]
    async fn operators_replace_and_try_texts() {
        let world = World::with_realm().await;
        let at = format!("{PATH}/account-suspended/en");
        let put = async |text: &str| world.call("PUT", &at, &[], &json!({ "text": text }).to_string()).await;
        assert_eq!(put("Subject: Bye\n\nBye {{ name }}").await.status, 204);
        let shown = world.get(&at).await.json();
        assert_eq!((&shown["replaced"], &shown["text"]), (&json!(true), &json!("Subject: Bye\n\nBye {{ name }}\n")));
        let preview = world.get(&format!("{at}/preview")).await.json();
        assert_eq!(preview, json!({ "subject": "Bye", "text": "Bye Mira Vogt\n" }));
        let tried = world.post(&format!("{at}/preview"), r#"{"text":"Subject: A\n\n{{ user }}"}"#).await.json();
        assert_eq!(tried["text"], "mira\n");
        let refused = put("Subject: Bye\n\n{{ usr }}").await;
        assert_eq!(refused.problem(), (400, "invalid-text".to_owned()));
        assert!(refused.text.contains("Line 3") && refused.text.contains("usr"), "{}", refused.text);
        let listed = world.get(PATH).await.json();
        let own: Vec<_> = listed["letters"].as_array().unwrap().iter().filter(|one| one["replaced"] == true).collect();
        assert_eq!(own.len(), 1);
        let reset = async || world.call("DELETE", &at, &[], "").await;
        assert_eq!(reset().await.status, 204);
        assert_eq!(reset().await.problem(), (404, "no-such-text".to_owned()));
        assert_eq!(world.get(&format!("{PATH}/welcome/en")).await.problem(), (404, "no-such-letter".to_owned()));
        assert_eq!(world.get(&format!("{PATH}/invitation/pl")).await.problem(), (404, "no-such-text".to_owned()));
    }
}
