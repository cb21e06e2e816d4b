//! The options of form fields.

/// One option of a radio group, drop-down list or picker.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct InputChoice {
    /// The value that the form submits.
    pub value: String,
    /// The option's label.
    pub text: String,
    /// An explanation of the option; empty if the label is enough.
    pub hint: String,
}

impl InputChoice {
    /// Creates an option without a hint.
    #[must_use]
    pub fn new(value: impl Into<String>, label: impl Into<String>) -> Self {
        Self { value: value.into(), text: label.into(), hint: String::new() }
    }
}
