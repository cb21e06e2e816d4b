//! `woadctl letter`: manages the email templates of a realm.

use std::path::PathBuf;

use clap::{Args, Subcommand};
use serde_json::{Value, json};
use woad_admin_api::letter::{LIST, LetterText, PREVIEW, RESET, SET, SHOW, TRY};

use super::Operator;
use crate::admin::Call;
use crate::failure::Failure;
use crate::input;
use crate::table::{cell, columns, is, list, printable};

#[derive(Subcommand)]
pub(crate) enum Command {
    /// List the email templates of a realm, and which of them are customised.
    List(ListArgs),
    /// Print an email template, for editing and passing to `set`.
    Show(TextArgs),
    /// Replace an email template, or add one in another language. A template that does not render is rejected.
    Set(SetArgs),
    /// Reset an email template to Woad's default.
    Reset(TextArgs),
    /// Preview an email as users would receive it, with sample values.
    Preview(PreviewArgs),
}

#[derive(Args)]
pub(crate) struct ListArgs {
    /// Realm ID.
    realm: String,
}

#[derive(Args)]
pub(crate) struct TextArgs {
    /// Realm ID.
    realm: String,
    /// Template ID, as shown by `list`.
    letter: String,
    /// Language of the template.
    #[arg(long, value_name = "LANGUAGE", default_value = "en")]
    language: String,
}

#[derive(Args)]
pub(crate) struct SetArgs {
    #[command(flatten)]
    text: TextArgs,
    /// File with the template; - for standard input.
    #[arg(long, value_name = "FILE")]
    file: PathBuf,
}

#[derive(Args)]
pub(crate) struct PreviewArgs {
    #[command(flatten)]
    text: TextArgs,
    /// File with a template to preview instead of the stored one; - for standard input.
    #[arg(long, value_name = "FILE")]
    file: Option<PathBuf>,
}

fn text(file: &std::path::Path) -> Result<LetterText, Failure> {
    Ok(LetterText { text: input::text(file)?.to_string() })
}

/// Renders one row for each email template.
fn table(answer: &Value) -> String {
    let all = list(answer, "letters");
    let languages = |of: &str, only_own: bool| {
        let texts = all.iter().filter(|text| cell(text, "letter") == of && (!only_own || is(text, "replaced")));
        texts.map(|text| cell(text, "language")).collect::<Vec<_>>().join(" ")
    };
    let mut rows: Vec<Vec<String>> = Vec::new();
    for text in all {
        let name = cell(text, "letter");
        if rows.last().and_then(|row| row.first()) != Some(&name) {
            rows.push(vec![name.clone(), languages(&name, false), languages(&name, true), cell(text, "when")]);
        }
    }
    columns(&["MAIL", "LANGUAGES", "REPLACED", "SENT WHEN"], &rows)
}

/// Renders the text line by line, replacing other control characters, which could move the terminal's cursor.
fn lines(answer: &Value) -> String {
    let text = answer.get("text").and_then(Value::as_str).unwrap_or_default();
    text.lines().map(|line| printable(line) + "\n").collect()
}

pub(crate) async fn run(operator: &Operator, command: Command) -> Result<(), Failure> {
    match command {
        Command::List(ListArgs { realm }) => operator.tell(Call::ask(&LIST, &[&realm]), table).await,
        Command::Show(TextArgs { realm, letter, language }) => {
            operator.tell(Call::ask(&SHOW, &[&realm, &letter, &language]), lines).await
        }
        Command::Set(SetArgs { text: TextArgs { realm, letter, language }, file }) => {
            operator.call(Call::send(&SET, &[&realm, &letter, &language], &text(&file)?)).await?;
            let set = json!({ "letter": letter, "language": language });
            operator.output.show(&set, |_| format!("email template {letter} updated ({language})\n"))
        }
        Command::Reset(TextArgs { realm, letter, language }) => {
            operator.call(Call::ask(&RESET, &[&realm, &letter, &language])).await?;
            let reset = json!({ "letter": letter, "language": language });
            operator.output.show(&reset, |_| format!("email template {letter} reset to the default ({language})\n"))
        }
        Command::Preview(PreviewArgs { text: TextArgs { realm, letter, language }, file }) => {
            let parts = [realm.as_str(), &letter, &language];
            let call = match file {
                Some(file) => Call::send(&TRY, &parts, &text(&file)?),
                None => Call::ask(&PREVIEW, &parts),
            };
            let whole =
                |answer: &Value| format!("Subject: {}\n\n{}", printable(&cell(answer, "subject")), lines(answer));
            operator.tell(call, whole).await
        }
    }
}
