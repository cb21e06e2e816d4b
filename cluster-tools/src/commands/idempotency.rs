//! Idempotency keys, which make it safe to repeat a create request.

use clap::Args;
use uuid::Uuid;

use crate::failure::Failure;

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
    pub(crate) fn explain(&self, failure: Failure) -> Failure {
        match failure {
            Failure::Unknown(why) => Failure::Unknown(format!(
                "{why}; repeating the command with --idempotency-key {} creates no duplicate",
                self.idempotency_key
            )),
            other => other,
        }
    }
}
