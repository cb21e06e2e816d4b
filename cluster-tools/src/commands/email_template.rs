//! `woadctl email-template`: manages the email templates of a realm.

use std::path::PathBuf;

use clap::{Args, Subcommand};
use serde_json::{Value, json};
use woad_admin_api::email_template::{EmailTemplateRequest, LIST, PREVIEW, PREVIEW_DRAFT, RESET, SET, SHOW};

use super::OperatorContext;
use crate::admin::ApiCall;
use crate::error::CliError;
use crate::input;
use crate::table::{array_field, format_cell, is_true, render_columns, sanitise_text};

#[derive(Subcommand)]
pub(crate) enum EmailTemplateCommand {
    /// List the email templates of a realm, and which of them are customised.
    List(ListTemplatesArgs),
    /// Print an email template, for editing and passing to `update`.
    Show(TemplateArgs),
    /// Replace an email template, or add one in another language. A template that does not render is rejected.
    #[command(alias = "set")]
    Update(SetTemplateArgs),
    /// Reset an email template to Woad's default.
    Reset(TemplateArgs),
    /// Preview an email as users would receive it, with sample values.
    Preview(PreviewTemplateArgs),
}

#[derive(Args)]
pub(crate) struct ListTemplatesArgs {
    /// Realm ID.
    realm: String,
}

#[derive(Args)]
pub(crate) struct TemplateArgs {
    /// Realm ID.
    realm: String,
    /// Template ID, as shown by `list`.
    template: String,
    /// Language of the template.
    #[arg(long, value_name = "LANGUAGE", default_value = "en")]
    language: String,
}

#[derive(Args)]
pub(crate) struct SetTemplateArgs {
    #[command(flatten)]
    text: TemplateArgs,
    /// File with the template; - for standard input.
    #[arg(long, value_name = "FILE")]
    file: PathBuf,
}

#[derive(Args)]
pub(crate) struct PreviewTemplateArgs {
    #[command(flatten)]
    text: TemplateArgs,
    /// File with a template to preview instead of the stored one; - for standard input.
    #[arg(long, value_name = "FILE")]
    file: Option<PathBuf>,
}

fn read_template(file: &std::path::Path) -> Result<EmailTemplateRequest, CliError> {
    Ok(EmailTemplateRequest { text: input::read_text(file)?.to_string() })
}

fn list_languages<'a>(texts: impl Iterator<Item = &'a Value>) -> String {
    texts.map(|text| format_cell(text, "language")).collect::<Vec<_>>().join(" ")
}

/// Renders one row for each email template.
fn render_list(response: &Value) -> String {
    let templates = array_field(response, "letters");
    let mut rows: Vec<Vec<String>> = Vec::new();
    for text in templates {
        let name = format_cell(text, "letter");
        if rows.last().and_then(|row| row.first()) != Some(&name) {
            let translations = templates.iter().filter(|text| format_cell(text, "letter") == name);
            let customised = translations.clone().filter(|text| is_true(text, "replaced"));
            rows.push(vec![
                name.clone(),
                list_languages(translations),
                list_languages(customised),
                format_cell(text, "when"),
            ]);
        }
    }
    render_columns(&["TEMPLATE", "LANGUAGES", "CUSTOMISED", "SENT WHEN"], &rows)
}

/// Renders the text line by line, replacing other control characters, which could move the terminal's cursor.
fn render_text(response: &Value) -> String {
    let text = response.get("text").and_then(Value::as_str).unwrap_or_default();
    text.lines().map(|line| sanitise_text(line) + "\n").collect()
}

pub(crate) async fn run(operator: &OperatorContext, command: EmailTemplateCommand) -> Result<(), CliError> {
    match command {
        EmailTemplateCommand::List(ListTemplatesArgs { realm }) => {
            operator.call_and_show(ApiCall::new(&LIST, &[&realm]), render_list).await
        }
        EmailTemplateCommand::Show(TemplateArgs { realm, template, language }) => {
            operator.call_and_show(ApiCall::new(&SHOW, &[&realm, &template, &language]), render_text).await
        }
        EmailTemplateCommand::Update(SetTemplateArgs { text: TemplateArgs { realm, template, language }, file }) => {
            operator.call(ApiCall::with_body(&SET, &[&realm, &template, &language], &read_template(&file)?)).await?;
            let set = json!({ "letter": template, "language": language });
            operator.output.print(&set, |_| format!("email template {template} updated ({language})\n"))
        }
        EmailTemplateCommand::Reset(TemplateArgs { realm, template, language }) => {
            operator.call(ApiCall::new(&RESET, &[&realm, &template, &language])).await?;
            let reset = json!({ "letter": template, "language": language });
            operator.output.print(&reset, |_| format!("email template {template} reset to the default ({language})\n"))
        }
        EmailTemplateCommand::Preview(PreviewTemplateArgs {
            text: TemplateArgs { realm, template, language },
            file,
        }) => {
            let parts = [realm.as_str(), &template, &language];
            let call = match file {
                Some(file) => ApiCall::with_body(&PREVIEW_DRAFT, &parts, &read_template(&file)?),
                None => ApiCall::new(&PREVIEW, &parts),
            };
            let render = |response: &Value| {
                format!("Subject: {}\n\n{}", sanitise_text(&format_cell(response, "subject")), render_text(response))
            };
            operator.call_and_show(call, render).await
        }
    }
}
