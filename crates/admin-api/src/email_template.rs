//! A realm's email templates.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::endpoint::endpoints;

/// An email template. Its first line is `Subject: …` and its second line is empty.
#[derive(Clone, Debug, Default, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "LetterText")]
pub struct EmailTemplateRequest {
    /// The subject line and the body.
    pub text: String,
}

endpoints! {
    /// List the kinds of email that a realm sends, and which templates it has customised.
    LIST: Get "/v1/realms/{realm}/letters" {"stale"};
    /// Show an email template in one language.
    SHOW: Get "/v1/realms/{realm}/letters/{letter}/{language}" {"stale"};
    /// Replace an email template, or add one in another language.
    SET: Put "/v1/realms/{realm}/letters/{letter}/{language}" [Required EmailTemplateRequest];
    /// Reset an email template to Woad's built-in text.
    RESET: Delete "/v1/realms/{realm}/letters/{letter}/{language}";
    /// Preview an email as users would receive it, with sample values.
    PREVIEW: Get "/v1/realms/{realm}/letters/{letter}/{language}/preview";
    /// Preview an email from a template that has not been saved, with sample values.
    PREVIEW_DRAFT: Post "/v1/realms/{realm}/letters/{letter}/{language}/preview" [Required EmailTemplateRequest];
}
