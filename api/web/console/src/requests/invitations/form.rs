//! The form for inviting a list of addresses.

use woad_text_file::address_list::ListEntry;
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::error::PageError;
use woad_ui::i18n::Lang;
use woad_ui::input::{FormInput, InputChoice, InputKind};

use super::batch::{InviteOutcome, MAX_LIST_CHARS};
use super::group_field::GroupField;
use super::nonce;

pub(super) const EMAILS: &str = "lines-emails";
pub(super) const LANGUAGE: &str = "language";

/// The inputs of the form.
pub(super) struct InviteForm {
    pub(super) nonce: String,
    pub(super) emails: FormInput,
    pub(super) groups: GroupField,
    pub(super) language: FormInput,
}

impl InviteForm {
    /// Builds the form, unless the user may not invite. After a list was sent, it holds the entries that failed.
    pub(super) async fn load(
        request: &AuthenticatedRequest,
        results: &[(ListEntry, InviteOutcome)],
    ) -> Result<Option<Self>, PageError> {
        let Some(groups) = GroupField::load(request).await? else { return Ok(None) };
        let (lang, form) = (request.lang(), request.form());
        let failed = results.iter().filter(|(_, outcome)| outcome.is_failure()).map(|(entry, _)| {
            if entry.name.is_empty() { entry.address.clone() } else { format!("{} <{}>", entry.name, entry.address) }
        });
        let emails = FormInput {
            kind: InputKind::TextArea,
            value: failed.collect::<Vec<_>>().join("\n"),
            hint: lang.text("invite-emails-hint"),
            max_length: MAX_LIST_CHARS,
            ..FormInput::single_line(EMAILS, lang.text("invite-emails"), "off")
        };
        let languages = Lang::ALL.map(|language| InputChoice::new(language.tag(), language.native_name()));
        Ok(Some(Self {
            nonce: nonce::get_or_generate(request)?,
            emails: if results.is_empty() { emails.with_submitted(form) } else { emails },
            groups,
            language: FormInput {
                kind: InputKind::Select(languages.into()),
                value: form.get(LANGUAGE).unwrap_or(lang.tag()).to_owned(),
                ..FormInput::single_line(LANGUAGE, lang.text("invite-language"), "off")
            },
        }))
    }
}
