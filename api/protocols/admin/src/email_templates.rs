//! Handlers for the email templates of a realm.

use axum::Json;
use schemars::JsonSchema;
use serde::Serialize;
use woad_admin_api::EmptyBody;
use woad_admin_api::email_template::EmailTemplateRequest;
use woad_enrolment::email::overrides::{self, EmailTemplateError, EmailTemplateKey, ResolvedTemplate};
use woad_enrolment::email::{EmailKind, RenderedEmail};
use woad_http::Problem;
use woad_identity::DomainError;
use woad_identity::transaction_step::TransactionStep as _;

use crate::call::{AdminCall, ClusterCall};
use crate::path::EmailTemplatePath;

/// An email template, without its content.
#[derive(Serialize, JsonSchema)]
#[schemars(rename = "TextView")]
struct EmailTemplateView {
    #[serde(rename = "letter")]
    template: &'static str,
    language: String,
    /// Whether the realm has overridden the default template.
    replaced: bool,
    /// A description of when the email is sent.
    #[serde(rename = "when")]
    description: &'static str,
    /// The variables that the template can use.
    values: Vec<TemplateVariableView>,
}

#[derive(Serialize, JsonSchema)]
#[schemars(rename = "ValueView")]
struct TemplateVariableView {
    name: &'static str,
    /// Whether the variable may be missing, so that the template must test for it with `{% if … %}`.
    optional: bool,
}

fn list_variables(kind: EmailKind) -> Vec<TemplateVariableView> {
    let common = ["organisation", "name"].map(|name| TemplateVariableView { name, optional: name == "name" });
    let specific = kind
        .variables()
        .into_iter()
        .map(|sample| TemplateVariableView { name: sample.name, optional: sample.optional });
    common.into_iter().chain(specific).collect()
}

impl EmailTemplateView {
    fn from_template(text: ResolvedTemplate) -> (Self, String) {
        let ResolvedTemplate { kind, language, is_custom: replaced, source } = text;
        let view = Self {
            template: kind.name(),
            language,
            replaced,
            description: kind.description(),
            values: list_variables(kind),
        };
        (view, source)
    }
}

/// All email templates of a realm.
#[derive(Serialize, JsonSchema)]
#[schemars(rename = "TextList")]
pub(crate) struct ListEmailTemplatesResponse {
    #[serde(rename = "letters")]
    templates: Vec<EmailTemplateView>,
}

/// An email template with its content.
#[derive(Serialize, JsonSchema)]
#[schemars(rename = "WholeText")]
pub(crate) struct EmailTemplateDetailsView {
    #[serde(flatten)]
    summary: EmailTemplateView,
    /// The template source for the subject and body.
    text: String,
}

/// An email as a user would receive it.
#[derive(Serialize, JsonSchema)]
#[schemars(rename = "Preview")]
pub(crate) struct EmailPreviewView {
    subject: String,
    text: String,
}

fn to_problem(error: EmailTemplateError) -> Problem {
    DomainError::from(error).into()
}

/// Parses the email kind and the language in the request path.
fn parse_template_key(path: &EmailTemplatePath) -> Result<EmailTemplateKey, Problem> {
    EmailTemplateKey::parse(&path.template, &path.language).map_err(to_problem)
}

/// Handles `GET /v1/realms/{realm}/letters`.
pub(crate) async fn list(call: AdminCall) -> Result<Json<ListEmailTemplatesResponse>, Problem> {
    let templates = call.read(|view| Ok(overrides::list(view, &call.load_realm(view)?.key, &call.caller)?));
    Ok(Json(ListEmailTemplatesResponse {
        templates: templates.await?.into_iter().map(|text| EmailTemplateView::from_template(text).0).collect(),
    }))
}

/// Handles `GET /v1/realms/{realm}/letters/{letter}/{language}`.
pub(crate) async fn show(
    call: AdminCall<EmptyBody, EmailTemplatePath>,
) -> Result<Json<EmailTemplateDetailsView>, Problem> {
    let template_key = parse_template_key(&call.path)?;
    let template = call.read(|view| {
        Ok(overrides::load(view, &call.load_realm(view)?.key, &template_key, &call.caller)?.map_err(to_problem)?)
    });
    let (summary, text) = EmailTemplateView::from_template(template.await?);
    Ok(Json(EmailTemplateDetailsView { summary, text }))
}

/// Handles `PUT /v1/realms/{realm}/letters/{letter}/{language}`.
pub(crate) async fn set(call: AdminCall<EmailTemplateRequest, EmailTemplatePath>) -> Result<(), Problem> {
    let template_key = parse_template_key(&call.path)?;
    let set = call.transact(|tx| {
        let realm = call.load_realm(tx)?;
        Ok(overrides::set(tx, &realm, &template_key, &call.body.text, &call.caller).into_result()?)
    });
    set.await.map(drop)
}

/// Handles `DELETE /v1/realms/{realm}/letters/{letter}/{language}`.
pub(crate) async fn reset(call: AdminCall<EmptyBody, EmailTemplatePath>) -> Result<(), Problem> {
    let template_key = parse_template_key(&call.path)?;
    let reset = call.transact(|tx| {
        let realm = call.load_realm(tx)?.key;
        Ok(overrides::reset(tx, &realm, &template_key, &call.caller).into_result()?)
    });
    reset.await.map(drop)
}

async fn render_preview(
    call: &ClusterCall,
    path: &EmailTemplatePath,
    text: Option<&str>,
) -> Result<Json<EmailPreviewView>, Problem> {
    let template_key = parse_template_key(path)?;
    let rendered = call.read(|view| {
        Ok(overrides::preview(view, &call.load_realm(view)?, &template_key, text, &call.caller)?.map_err(to_problem)?)
    });
    let RenderedEmail { subject, text } = rendered.await?;
    Ok(Json(EmailPreviewView { subject, text }))
}

/// Handles `GET /v1/realms/{realm}/letters/{letter}/{language}/preview`.
pub(crate) async fn preview(call: AdminCall<EmptyBody, EmailTemplatePath>) -> Result<Json<EmailPreviewView>, Problem> {
    render_preview(&call, &call.path, None).await
}

/// Handles `POST /v1/realms/{realm}/letters/{letter}/{language}/preview`.
pub(crate) async fn preview_draft(
    call: AdminCall<EmailTemplateRequest, EmailTemplatePath>,
) -> Result<Json<EmailPreviewView>, Problem> {
    render_preview(&call, &call.path, Some(&call.body.text)).await
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use crate::testing::TestNode;

    const PATH: &str = "/v1/realms/vo/letters";

    #[tokio::test]
    async fn operators_replace_and_preview_templates() {
        let node = TestNode::with_realm().await;
        let template_path = format!("{PATH}/account-suspended/en");
        let put = async |text: &str| node.call("PUT", &template_path, &[], &json!({ "text": text }).to_string()).await;
        assert_eq!(put("Subject: Bye\n\nBye {{ name }}").await.status, 204);
        let fetched = node.get(&template_path).await.json();
        assert_eq!(
            (&fetched["replaced"], &fetched["text"]),
            (&json!(true), &json!("Subject: Bye\n\nBye {{ name }}\n"))
        );
        let preview = node.get(&format!("{template_path}/preview")).await.json();
        assert_eq!(preview, json!({ "subject": "Bye", "text": "Bye Mira Vogt\n" }));
        let tried =
            node.post(&format!("{template_path}/preview"), r#"{"text":"Subject: A\n\n{{ user }}"}"#).await.json();
        assert_eq!(tried["text"], "mira\n");
        let rejection = put("Subject: Bye\n\n{{ usr }}").await;
        assert_eq!(rejection.problem(), (400, "invalid-text".to_owned()));
        assert!(rejection.text.contains("Line 3") && rejection.text.contains("usr"), "{}", rejection.text);
        let listed = node.get(PATH).await.json();
        let specific: Vec<_> =
            listed["letters"].as_array().unwrap().iter().filter(|sample| sample["replaced"] == true).collect();
        assert_eq!(specific.len(), 1);
        let reset = async || node.call("DELETE", &template_path, &[], "").await;
        assert_eq!(reset().await.status, 204);
        assert_eq!(reset().await.problem(), (404, "no-such-text".to_owned()));
        assert_eq!(node.get(&format!("{PATH}/welcome/en")).await.problem(), (404, "no-such-letter".to_owned()));
        assert_eq!(node.get(&format!("{PATH}/invitation/pl")).await.problem(), (404, "no-such-text".to_owned()));
    }
}
