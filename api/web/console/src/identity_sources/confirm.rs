//! The confirmation page for an action on an identity source.

use axum::response::Response;
use woad_identity_sources::SourceView;
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::confirmation::ConfirmationPrompt;
use woad_ui::error::PageError;
use woad_ui::form_fields::ACTION_FIELD;
use woad_ui::html::plain;
use woad_ui::menu::MenuSection;

use super::href;

/// The form field that identifies a SCIM key.
pub(super) const KEY: &str = "key";

/// Shows a confirmation page with a title, a description of the effect and a button label. `confirmation` is the value
/// that the user confirms.
pub(super) async fn confirm(
    request: &AuthenticatedRequest,
    source: &SourceView,
    [title, texts, submit]: [String; 3],
    confirmation: &str,
) -> Result<Response, PageError> {
    let fields = [ACTION_FIELD, KEY]
        .map(|name| (name.to_owned(), request.form().get(name).unwrap_or_default().to_owned()))
        .into();
    let action = href(&source.id);
    let back_url = href(&source.id);
    let texts = vec![plain(&texts)];
    request
        .render_confirmation(
            MenuSection::IdentitySources,
            ConfirmationPrompt {
                title,
                text: texts,
                submit,
                action,
                fields,
                confirmation_value: confirmation.to_owned(),
                back_url,
                is_destructive: true,
                ..ConfirmationPrompt::default()
            },
        )
        .await
}
