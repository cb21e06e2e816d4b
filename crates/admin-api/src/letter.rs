//! What a realm's mails say.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::endpoint::endpoints;

/// The text of a mail, as a template: its first line is `Subject: …`, the second one is empty.
#[derive(Clone, Debug, Default, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct LetterText {
    /// Subject and text.
    pub text: String,
}

endpoints! {
    /// List the kinds of mail that a realm sends, and which texts it has replaced.
    LIST: Get "/v1/realms/{realm}/letters" {"stale"};
    /// Show the text of a mail in one language.
    SHOW: Get "/v1/realms/{realm}/letters/{letter}/{language}" {"stale"};
    /// Replace the text of a mail, or add one in another language.
    SET: Put "/v1/realms/{realm}/letters/{letter}/{language}" [Required LetterText];
    /// Go back to Woad's own text.
    RESET: Delete "/v1/realms/{realm}/letters/{letter}/{language}";
    /// Show a mail as people would get it, with examples for its values.
    PREVIEW: Get "/v1/realms/{realm}/letters/{letter}/{language}/preview";
    /// The same by a text that is not set yet.
    TRY: Post "/v1/realms/{realm}/letters/{letter}/{language}/preview" [Required LetterText];
}
