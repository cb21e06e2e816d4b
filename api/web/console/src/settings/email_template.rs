//! `/settings/mails/{letter}/{language}`: edits an email template, with a preview.

use askama::Template;
use axum::response::Response;
use fluent_bundle::FluentArgs;
use http::StatusCode;
use raft_store_core::TxDecision;
use serde_json::Value;
use woad_enrolment::email::overrides::{self, EmailTemplateError, EmailTemplateKey, ResolvedTemplate};
use woad_enrolment::email::{EmailKind, MAX_SOURCE_BYTES, RenderedEmail};
use woad_http::page::{PageCall, PageErrorKind, UploadCall};
use woad_http::{Services, WithPath};
use woad_identity::access::Permission;
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::confirmation::ConfirmationPrompt;
use woad_ui::error::PageError;
use woad_ui::field_change::FieldChange;
use woad_ui::flash::FlashMessage;
use woad_ui::form_errors::FormErrors;
use woad_ui::form_fields::{ACTION_FIELD, CONFIRMATION_FIELD};
use woad_ui::html::plain;
use woad_ui::i18n::Lang;
use woad_ui::input::FormInput;
use woad_ui::layout::PageLayout;
use woad_ui::menu::MenuSection;
use woad_ui::page;

use super::changes::redisplay;
use super::edit::load_realm;
use super::email_kinds;
use crate::path::EmailTemplatePath;

const TEXT: &str = "lines-text";
/// The values of `ACTION_FIELD` for actions other than saving.
const PREVIEW: &str = "preview";
const RESET: &str = "reset";
/// The preview ends here, to leave room for the longest template.
const MAX_PREVIEW_CHARS: usize = 3_000;

#[derive(Template)]
#[template(path = "settings_email_template.html")]
struct EmailTemplatePage {
    layout: PageLayout,
    csrf: String,
    signed_in_user_id: String,
    title: String,
    action: String,
    languages: Vec<(String, String, bool)>,
    input: FormInput,
    errors: FormErrors,
    /// The variables that the template can use, each with an example.
    values: Vec<(String, String)>,
    /// Whether the organisation has customised the template.
    customised: bool,
    /// Whether the email has a link that the template omits.
    omits_link: bool,
    preview: Option<RenderedEmail>,
}

/// Parses the kind of email and the language from the path.
fn path_template_key(request: &AuthenticatedRequest, path: &EmailTemplatePath) -> Result<EmailTemplateKey, PageError> {
    EmailTemplateKey::parse(&path.template, &path.language).map_err(|_| request.page.fail(PageErrorKind::NotFound))
}

/// Returns the URL of this page.
fn href(path: &EmailTemplatePath) -> String {
    format!("/settings/mails/{}/{}", path.template, path.language)
}

fn error_message(lang: Lang, error: &EmailTemplateError) -> String {
    let EmailTemplateError::Render(template_error) = error else { return lang.text("register-wrong") };
    let mut args = FluentArgs::new();
    args.set("line", template_error.line.to_string());
    args.set("what", template_error.message.as_str());
    lang.format("settings-email-error", &args)
}

/// Returns the variables that a template can use, in template syntax, each with an example.
fn template_variables(kind: EmailKind, organisation: &str) -> Vec<(String, String)> {
    let to_text = |value: Value| match value {
        Value::String(text) => text,
        other => other.to_string(),
    };
    let specific = kind.variables().into_iter().map(|variable| (variable.name, to_text(variable.example)));
    let common = [("organisation", organisation.to_owned()), ("name", "Mira Vogt".to_owned())];
    common.into_iter().chain(specific).map(|(name, example)| (format!("{{{{ {name} }}}}"), example)).collect()
}

/// Returns whether this kind of email has a link, and its preview does not contain it.
fn is_link_omitted(kind: EmailKind, preview: &RenderedEmail) -> bool {
    let link = kind.variables().into_iter().find(|variable| variable.name == "link");
    link.is_some_and(|link| link.example.as_str().is_some_and(|url| !preview.text.contains(url)))
}

async fn render(
    request: &AuthenticatedRequest,
    path: &EmailTemplatePath,
    template_key: &EmailTemplateKey,
    mut errors: FormErrors,
) -> Result<Response, PageError> {
    let lang = request.lang();
    let form = request.form();
    let page_data = request.read(|view| {
        request.authorize_read(view, Permission::Administer)?;
        let realm = load_realm(view, request)?;
        let caller = &request.caller;
        let Ok(text) = overrides::load(view, &realm.key, template_key, caller)? else { return Ok(None) };
        let stored_overrides = overrides::list(view, &realm.key, caller)?;
        let languages: Vec<String> =
            stored_overrides.into_iter().filter(|other| other.kind == text.kind).map(|other| other.language).collect();
        let email = overrides::preview(view, &realm, template_key, form.get(TEXT), caller)?;
        Ok(Some((request.layout(view, MenuSection::Settings)?, text, languages, email)))
    });
    let Some((layout, text, languages, email)) = page_data.await? else {
        return Err(request.page.fail(PageErrorKind::NotFound));
    };
    if let Err(error) = &email
        && errors.is_empty()
    {
        errors.push(TEXT, error_message(lang, error));
    }
    let ResolvedTemplate { kind, language, is_custom: customised, source } = text;
    let input = FormInput {
        hint: lang.text("settings-email-text-hint"),
        required: true,
        ..FormInput::from_stored(TEXT, lang.text("settings-email-text"), source.trim_end())
            .into_document(MAX_SOURCE_BYTES)
    };
    let language_tab = |tag: String| {
        let name = Lang::ALL
            .into_iter()
            .find(|candidate| candidate.tag() == tag)
            .map_or_else(|| tag.clone(), |candidate| candidate.native_name().to_owned());
        (format!("/settings/mails/{}/{tag}", kind.name()), name, tag == language)
    };
    let mut preview = email.ok();
    let omits_link = preview.as_ref().is_some_and(|email| is_link_omitted(kind, email));
    if let Some(email) = &mut preview
        && let Some((end, _)) = email.text.char_indices().nth(MAX_PREVIEW_CHARS)
    {
        email.text.replace_range(end.., "…");
    }
    let failed = !errors.is_empty();
    let template = EmailTemplatePage {
        csrf: layout.menu.as_ref().map_or_default(|menu| menu.csrf.clone()),
        signed_in_user_id: request.user_id().to_string(),
        title: email_kinds::label(lang, kind),
        action: href(path),
        languages: languages.into_iter().map(language_tab).collect(),
        input: redisplay(input, form, &errors),
        values: template_variables(kind, &layout.organisation),
        customised,
        omits_link,
        preview,
        layout: PageLayout { failed, ..layout },
        errors,
    };
    Ok(page::render_console(if failed { StatusCode::BAD_REQUEST } else { StatusCode::OK }, &template))
}

/// `GET /settings/mails/{letter}/{language}`.
pub(super) async fn show(
    services: Services,
    WithPath(call, path): WithPath<PageCall, EmailTemplatePath>,
) -> Result<Response, PageError> {
    let request = AuthenticatedRequest::for_page(services, call).await?;
    let template_key = path_template_key(&request, &path)?;
    render(&request, &path, &template_key, FormErrors::empty()).await
}

/// Replaces a custom template with the default, once the caller has confirmed it.
async fn reset(
    request: &AuthenticatedRequest,
    path: &EmailTemplatePath,
    template_key: &EmailTemplateKey,
) -> Result<Response, PageError> {
    let lang = request.lang();
    if !request.has_confirmed(RESET) {
        request.read(|view| request.authorize_read(view, Permission::Administer).map(drop)).await?;
        let prompt = ConfirmationPrompt {
            title: lang.text("settings-email-reset-question"),
            text: vec![plain(&lang.text("settings-email-reset-text"))],
            submit: lang.text("settings-email-reset"),
            action: href(path),
            fields: vec![(ACTION_FIELD.to_owned(), RESET.to_owned())],
            confirmation_value: RESET.to_owned(),
            is_destructive: true,
            back_url: href(path),
            ..ConfirmationPrompt::default()
        };
        return request.render_confirmation(MenuSection::Settings, prompt).await;
    }
    // On a repeated submission the default template is already in place.
    let reset = request.transact(|tx| {
        Ok(overrides::reset(tx, request.realm(), template_key, &request.caller)?.map(|result| result.is_ok()))
    });
    reset.await?;
    request.redirect_with_outcome(&href(path), FlashMessage::success(lang.text("settings-email-is-usual"))).await
}

/// `POST /settings/mails/{letter}/{language}`.
pub(super) async fn submit(
    services: Services,
    WithPath(call, path): WithPath<UploadCall, EmailTemplatePath>,
) -> Result<Response, PageError> {
    let request = AuthenticatedRequest::for_form(services, call.page).await?;
    let template_key = path_template_key(&request, &path)?;
    let lang = request.lang();
    let action = request.form().get(ACTION_FIELD);
    if request.is_redisplay() || action == Some(PREVIEW) {
        return render(&request, &path, &template_key, FormErrors::empty()).await;
    }
    if action == Some(RESET) {
        return reset(&request, &path, &template_key).await;
    }
    let result = request.transact(|tx| {
        let realm = load_realm(tx, &request)?;
        let current = overrides::load(tx, &realm.key, &template_key, &request.caller)?;
        let (current, was_customised) = current.map_or_default(|text| (text.source, text.is_custom));
        let new = match FieldChange::from_form(request.form(), TEXT, &current) {
            FieldChange::Unchanged => return Ok(TxDecision::NoWrite(Ok(was_customised))),
            FieldChange::Conflict(concurrent_value) => {
                return Ok(TxDecision::NoWrite(Err(lang.with("field-clash", "theirs", concurrent_value))));
            }
            // A stored template ends with a line break.
            FieldChange::Updated(new) if new.len() >= MAX_SOURCE_BYTES => {
                return Ok(TxDecision::NoWrite(Err(lang.with("common-text-limit", "size", MAX_SOURCE_BYTES / 1024))));
            }
            FieldChange::Updated(new) => new,
        };
        let result = overrides::set(tx, &realm, &template_key, &new, &request.caller)?;
        Ok(result.map(|result| result.map(|()| was_customised).map_err(|error| error_message(lang, &error))))
    });
    match result.await? {
        Ok(was_customised) => {
            let outcome = FlashMessage::success(lang.text("settings-email-saved"));
            // Undo resets to the default template. It is not offered after a custom one, which would not fit into a
            // URL.
            let undo_fields = [(ACTION_FIELD, RESET), (CONFIRMATION_FIELD, RESET)];
            let outcome = if was_customised { outcome } else { outcome.with_undo(href(&path), &undo_fields) };
            request.redirect_with_outcome(&href(&path), outcome).await
        }
        Err(message) => render(&request, &path, &template_key, FormErrors::single(TEXT, message)).await,
    }
}
