//! The question before a step that is hard to take back: what will happen, with numbers, and one button.

use askama::Template;
use askama::filters::Safe;
use axum::response::Response;
use http::StatusCode;

use crate::error::PageError;
use crate::faults::Faults;
use crate::input::Input;
use crate::menu::Place;
use crate::page;
use crate::shell::Shell;
use crate::visitor::Visitor;

/// The field by which a form says what somebody agreed to.
const SURE: &str = "sure";

/// See the module's documentation.
#[derive(Default)]
pub struct Question {
    /// "Suspend 12 people?"
    pub title: String,
    /// What will happen, a paragraph each.
    pub words: Vec<Safe<String>>,
    /// What is asked for as well, such as a reason.
    pub inputs: Vec<Input>,
    /// What is wrong with what was typed there.
    pub faults: Faults,
    /// The button: it names the step, and is never "OK".
    pub submit: String,
    /// Where the form is sent to.
    pub action: String,
    /// Its fields, but for the CSRF proof.
    pub fields: Vec<(String, String)>,
    /// What the person agrees to, as the handler knows it again: the number of people, say. It asks anew if that has changed.
    pub sure: String,
    /// Where whoever thinks better of it goes.
    pub back: String,
}

#[derive(Template)]
#[template(path = "question.html")]
struct QuestionTemplate {
    shell: Shell,
    csrf: String,
    /// Who is asked.
    by: String,
    question: Question,
}

impl Visitor {
    /// Asks, as an answer to a form that was sent.
    ///
    /// # Errors
    /// When the store gives no answer.
    pub async fn ask(&self, here: Place, question: Question) -> Result<Response, PageError> {
        let shell = self.read(|view| self.shell(view, here)).await?;
        let csrf = shell.menu.as_ref().map(|menu| menu.csrf.clone()).unwrap_or_default();
        let (failed, by) = (!question.faults.is_empty(), self.id().to_string());
        let template = QuestionTemplate { shell: Shell { failed, ..shell }, csrf, by, question };
        Ok(page::show_console(if failed { StatusCode::BAD_REQUEST } else { StatusCode::OK }, &template))
    }

    /// Whether the person agreed to this, which is what they would be asked now.
    #[must_use]
    pub fn is_sure(&self, of: &str) -> bool {
        self.visit.call.form.get(SURE) == Some(of)
    }
}
