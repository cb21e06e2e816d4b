//! The confirmation page before an action that is hard to undo. It states what will happen, with numbers, and has one
//! button.

use askama::Template;
use askama::filters::Safe;
use axum::response::Response;
use http::StatusCode;

use crate::authenticated_request::AuthenticatedRequest;
use crate::error::PageError;
use crate::form_errors::FormErrors;
use crate::form_fields::CONFIRMATION_FIELD;
use crate::input::FormInput;
use crate::layout::PageLayout;
use crate::menu::MenuSection;
use crate::{long_text, page};

/// The item that an action applies to, as its list shows it.
pub struct ConfirmationItem {
    /// The item's name.
    pub label: String,
    /// The details that distinguish it from items with the same name.
    pub details: Vec<String>,
}

/// The content of a confirmation page.
#[derive(Default)]
pub struct ConfirmationPrompt {
    /// The heading, such as "Suspend 12 people?".
    pub title: String,
    /// The affected item, if the heading does not name it.
    pub item: Option<ConfirmationItem>,
    /// The paragraphs that describe what will happen.
    pub text: Vec<Safe<String>>,
    /// A rendered [Markdown](crate::markdown) document to show after the paragraphs.
    pub document: Option<Safe<String>>,
    /// Additional fields, such as a reason.
    pub inputs: Vec<FormInput>,
    /// The validation errors of the additional fields.
    pub errors: FormErrors,
    /// The button's label. It names the action and is never "OK".
    pub submit: String,
    /// Whether the action deletes or revokes something, which makes the button red.
    pub is_destructive: bool,
    /// The URL that the form is submitted to.
    pub action: String,
    /// The form's fields, except the CSRF token.
    pub fields: Vec<(String, String)>,
    /// A value by which the handler recognises what the user confirmed, such as the number of users. If it has changed,
    /// the handler asks again.
    pub confirmation_value: String,
    /// The URL of the cancel link.
    pub back_url: String,
}

#[derive(Template)]
#[template(path = "confirmation.html")]
struct ConfirmationPage {
    layout: PageLayout,
    csrf: String,
    /// The ID of the user who is asked.
    user_id: String,
    prompt: ConfirmationPrompt,
}

impl AuthenticatedRequest {
    /// Renders a confirmation page in response to a submitted form.
    ///
    /// # Errors
    /// When the store is unavailable.
    pub async fn render_confirmation(
        &self,
        section: MenuSection,
        mut prompt: ConfirmationPrompt,
    ) -> Result<Response, PageError> {
        long_text::fit_hidden_fields(&mut prompt.fields);
        let layout = self.read(|view| self.layout(view, section)).await?;
        let csrf = layout.menu.as_ref().map_or_default(|menu| menu.csrf.clone());
        let failed = !prompt.errors.is_empty();
        let user_id = self.user_id().to_string();
        let template = ConfirmationPage { layout: PageLayout { failed, ..layout }, csrf, user_id, prompt };
        Ok(page::render_console(if failed { StatusCode::BAD_REQUEST } else { StatusCode::OK }, &template))
    }

    /// Returns whether the user confirmed exactly `confirmation_value`, which they would be asked to confirm now.
    #[must_use]
    pub fn has_confirmed(&self, confirmation_value: &str) -> bool {
        self.page.call.form.get(CONFIRMATION_FIELD) == Some(confirmation_value)
    }
}
