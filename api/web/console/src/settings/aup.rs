//! `/settings/rules`: edits the acceptable use policy (AUP). Before a change that requires signatures, the page shows
//! how many users must sign, by when, and the text that they will read.

use askama::Template;
use askama::filters::Safe;
use axum::response::Response;
use fluent_bundle::FluentArgs;
use http::StatusCode;
use raft_store_core::{AbortError, TxDecision};
use woad_http::Services;
use woad_http::page::{PageCall, UploadCall};
use woad_identity::access::Permission;
use woad_identity::lifecycle::aup::{self, AcceptableUsePolicy, SignatureRenewal};
use woad_identity::listing::users::UserListQuery;
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::confirmation::ConfirmationPrompt;
use woad_ui::error::PageError;
use woad_ui::flash::FlashMessage;
use woad_ui::form_errors::FormErrors;
use woad_ui::form_fields::{ACTION_FIELD, CONFIRMATION_FIELD};
use woad_ui::html::plain;
use woad_ui::i18n::Lang;
use woad_ui::input::FormInput;
use woad_ui::layout::PageLayout;
use woad_ui::menu::MenuSection;
use woad_ui::{markdown, page, time_format};

use super::aup_form::{TEXT, build_inputs, build_patch, check_text_length, to_form_errors};
use super::summary;

const PATH: &str = "/settings/rules";
/// The value of `ACTION_FIELD` that removes the AUP.
const REMOVE: &str = "remove";

#[derive(Template)]
#[template(path = "settings_aup.html")]
struct AupSettingsPage {
    layout: PageLayout,
    csrf: String,
    signed_in_user_id: String,
    /// A sentence that says since when the AUP applies, or that there is none.
    now: String,
    /// The deadline for signing, which may have passed.
    due: Option<String>,
    inputs: Vec<FormInput>,
    errors: FormErrors,
    /// The text in the form, as users will read it.
    preview: Option<Safe<String>>,
}

fn render_preview(lang: Lang, text: &str) -> Option<Safe<String>> {
    (!text.is_empty()).then(|| markdown::render_preview(text, &lang.text("settings-aup-truncated")))
}

async fn render(request: &AuthenticatedRequest, errors: FormErrors) -> Result<Response, PageError> {
    let lang = request.lang();
    let page_data = request.read(|view| {
        request.authorize_read(view, Permission::Administer)?;
        Ok((request.layout(view, MenuSection::Settings)?, aup::get(view, request.realm())?))
    });
    let (layout, aup) = page_data.await?;
    let failed = !errors.is_empty();
    let describe_deadline = |aup: &AcceptableUsePolicy| {
        lang.with("settings-aup-due", "day", time_format::format_date_time(lang, aup.terms.grace_until_ms).text)
    };
    let inputs = build_inputs(lang, aup.as_ref(), request.form(), &errors);
    let text = inputs.iter().find(|input| input.id == TEXT).map_or("", |input| input.value.as_str());
    let template = AupSettingsPage {
        csrf: layout.menu.as_ref().map_or_default(|menu| menu.csrf.clone()),
        signed_in_user_id: request.user_id().to_string(),
        now: summary::describe_aup(lang, aup.as_ref()),
        due: aup.as_ref().map(describe_deadline),
        preview: render_preview(lang, text).filter(|_| check_text_length(lang, request.form()).is_empty()),
        inputs,
        layout: PageLayout { failed, ..layout },
        errors,
    };
    Ok(page::render_console(if failed { StatusCode::BAD_REQUEST } else { StatusCode::OK }, &template))
}

/// `GET /settings/rules`.
pub(super) async fn show(services: Services, call: PageCall) -> Result<Response, PageError> {
    let request = AuthenticatedRequest::for_page(services, call).await?;
    render(&request, FormErrors::empty()).await
}

/// `POST /settings/rules`.
pub(super) async fn submit(services: Services, call: UploadCall) -> Result<Response, PageError> {
    let request = AuthenticatedRequest::for_form(services, call.page).await?;
    if request.is_redisplay() || request.form().get(ACTION_FIELD) == Some("preview") {
        return render(&request, check_text_length(request.lang(), request.form())).await;
    }
    if request.form().get(ACTION_FIELD) == Some(REMOVE) { remove(&request).await } else { save(&request).await }
}

/// Returns the value that identifies the AUP version being confirmed. If the AUP changes in the meantime, confirmation
/// is asked for again.
fn confirmation_token(aup: Option<&AcceptableUsePolicy>) -> String {
    aup.map_or_else(|| "none".to_owned(), |aup| aup.terms.effective_at_ms.to_string())
}

/// The reason users have to sign.
#[derive(Clone, Copy, PartialEq, Eq)]
enum SigningReason {
    /// The AUP is new or has changed.
    NewPolicy,
    /// The AUP is new or has changed, and no user can continue without signing it.
    Immediate,
    /// Signatures are now valid for a shorter time.
    ShorterValidity,
}

/// Returns the reason a change makes users sign, or `None` if all signatures remain as valid as before.
fn signing_reason(
    before: Option<&AcceptableUsePolicy>,
    after: &AcceptableUsePolicy,
    renewal: SignatureRenewal,
) -> Option<SigningReason> {
    let Some(before) = before.filter(|before| before.terms.effective_at_ms == after.terms.effective_at_ms) else {
        return Some(if renewal == SignatureRenewal::Immediately {
            SigningReason::Immediate
        } else {
            SigningReason::NewPolicy
        });
    };
    let old = before.terms.validity_days;
    let new = after.terms.validity_days;
    (new != 0 && (old == 0 || new < old)).then_some(SigningReason::ShorterValidity)
}

/// The effect that saving the form would have.
#[expect(clippy::large_enum_variant, reason = "only one value exists per request")]
enum SavePlan {
    Rejected(FormErrors),
    /// Users must sign, or sign again.
    RequiresSignatures {
        before: Option<AcceptableUsePolicy>,
        after: AcceptableUsePolicy,
        reason: SigningReason,
    },
    /// Existing signatures remain valid.
    KeepsSignatures,
}

async fn save(request: &AuthenticatedRequest) -> Result<Response, PageError> {
    let lang = request.lang();
    let form = request.form();
    let plan = request.read(|view| {
        request.authorize_read(view, Permission::Administer)?;
        let before = aup::get(view, request.realm())?;
        let patch = match build_patch(lang, form, before.as_ref()) {
            Ok(patch) => patch,
            Err(errors) => return Ok(SavePlan::Rejected(errors)),
        };
        Ok(match aup::plan(view, request.realm(), &patch)? {
            Err(error) => SavePlan::Rejected(to_form_errors(lang, error)),
            Ok(after) => match signing_reason(before.as_ref(), &after, patch.renewal) {
                Some(reason) => SavePlan::RequiresSignatures { before, after, reason },
                None => SavePlan::KeepsSignatures,
            },
        })
    });
    match plan.await? {
        SavePlan::Rejected(errors) => return render(request, errors).await,
        SavePlan::RequiresSignatures { before, after, reason }
            if !request.has_confirmed(&confirmation_token(before.as_ref())) =>
        {
            return confirm(request, before.as_ref(), &after, reason).await;
        }
        SavePlan::RequiresSignatures { .. } | SavePlan::KeepsSignatures => {}
    }
    let result = request.transact(|tx| {
        let before = aup::get(tx, request.realm())?;
        let patch = match build_patch(lang, form, before.as_ref()) {
            Ok(patch) => patch,
            Err(errors) => return Ok(TxDecision::NoWrite(Err(errors))),
        };
        let result = aup::set(tx, request.realm(), &patch, &request.caller)?;
        Ok(result.map(|result| result.map(drop).map_err(|error| to_form_errors(lang, error))))
    });
    match result.await? {
        Ok(()) => request.redirect_with_outcome(PATH, FlashMessage::success(lang.text("settings-aup-saved"))).await,
        Err(errors) => render(request, errors).await,
    }
}

/// Counts the users who can sign in and therefore have to sign.
async fn count_active_users(request: &AuthenticatedRequest) -> Result<usize, PageError> {
    let active = UserListQuery { active: Some(true), ..UserListQuery::default() };
    request
        .read_listings(Permission::ReadUsers, |_, lists| Ok::<_, AbortError>(active.count_matches(&lists.users)))
        .await
}

async fn confirm(
    request: &AuthenticatedRequest,
    before: Option<&AcceptableUsePolicy>,
    after: &AcceptableUsePolicy,
    reason: SigningReason,
) -> Result<Response, PageError> {
    let lang = request.lang();
    let mut args = FluentArgs::new();
    let count = count_active_users(request).await?;
    args.set("count", count);
    args.set("users", lang.format_number(count));
    args.set("day", time_format::format_date_time(lang, after.terms.grace_until_ms).text);
    args.set("days", after.terms.validity_days);
    let effect = match reason {
        SigningReason::NewPolicy => lang.format("settings-aup-asks", &args),
        SigningReason::Immediate => lang.format("settings-aup-stops", &args),
        SigningReason::ShorterValidity => lang.format("settings-aup-shorter", &args),
    };
    let fields =
        request.form().parameters().iter().filter(|(name, _)| !matches!(name.as_str(), "csrf" | CONFIRMATION_FIELD));
    let paragraphs = [effect, lang.text("settings-aup-preview"), after.document.url.clone()];
    let prompt = ConfirmationPrompt {
        title: lang.text(if reason == SigningReason::ShorterValidity {
            "settings-aup-shorter-question"
        } else {
            "settings-aup-question"
        }),
        text: paragraphs.iter().filter(|text| !text.is_empty()).map(|text| plain(text)).collect(),
        document: render_preview(lang, &after.document.text),
        submit: lang.text(if reason == SigningReason::ShorterValidity {
            "settings-aup-shorter-submit"
        } else {
            "settings-aup-submit"
        }),
        action: PATH.to_owned(),
        fields: fields.cloned().collect(),
        confirmation_value: confirmation_token(before),
        back_url: PATH.to_owned(),
        ..ConfirmationPrompt::default()
    };
    request.render_confirmation(MenuSection::Settings, prompt).await
}

async fn remove(request: &AuthenticatedRequest) -> Result<Response, PageError> {
    let lang = request.lang();
    let current = request.read(|view| {
        request.authorize_read(view, Permission::Administer)?;
        aup::get(view, request.realm())
    });
    let version = confirmation_token(current.await?.as_ref());
    if !request.has_confirmed(&version) {
        let prompt = ConfirmationPrompt {
            title: lang.text("settings-aup-remove-question"),
            text: vec![plain(&lang.text("settings-aup-remove-text"))],
            submit: lang.text("settings-aup-remove"),
            action: PATH.to_owned(),
            fields: vec![(ACTION_FIELD.to_owned(), REMOVE.to_owned())],
            confirmation_value: version,
            is_destructive: true,
            back_url: PATH.to_owned(),
            ..ConfirmationPrompt::default()
        };
        return request.render_confirmation(MenuSection::Settings, prompt).await;
    }
    let result =
        request.transact(|tx| Ok(aup::remove(tx, request.realm(), &request.caller)?.map(|result| result.is_ok())));
    // If another administrator has already removed the AUP, that counts as success.
    result.await?;
    request.redirect_with_outcome(PATH, FlashMessage::success(lang.text("settings-aup-removed"))).await
}
