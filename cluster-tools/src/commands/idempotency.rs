//! Idempotency keys, which make it safe to repeat a create request.

use clap::Args;
use uuid::Uuid;

use crate::error::CliError;

#[derive(Args)]
pub(crate) struct IdempotencyArgs {
    /// Key that identifies this request. Repeating it with the same key within a day creates no duplicate. Default:
    /// random.
    #[arg(long, value_name = "KEY", default_value_t = Uuid::new_v4().to_string(), hide_default_value = true)]
    idempotency_key: String,
}

impl IdempotencyArgs {
    pub(crate) fn key(&self) -> String {
        self.idempotency_key.clone()
    }

    /// If the outcome is unknown, adds the advice to repeat the command with the same key.
    pub(crate) fn add_retry_hint(&self, failure: CliError) -> CliError {
        match failure {
            CliError::OutcomeUnknown(reason) => CliError::OutcomeUnknown(format!(
                "{reason}; repeating the command with --idempotency-key {} creates no duplicate",
                self.idempotency_key
            )),
            other => other,
        }
    }
}
