//! `GET /actuator/health/mail`: whether emails are being delivered, in Spring Boot's format, for monitoring that was
//! set up for INDIGO IAM.

use axum::Json;
use axum::response::{IntoResponse, Response};
use http::StatusCode;
use http::header::CACHE_CONTROL;
use raft_store_core::Freshness;
use schemars::{JsonSchema, Schema, SchemaGenerator};
use serde::Serialize;
use woad_http::operation::Answer;
use woad_http::{IamError, PublicCall, Services};
use woad_identity::outbox;

use crate::operation::{Operation, Operations};

pub(crate) fn operations(all: Operations) -> Operations {
    all.public(&Operation::get("/actuator/health/mail", "Check whether emails are being delivered"), show)
}

/// The health of email delivery: `UP`, or `DOWN` with status 503.
#[derive(Debug, Serialize, JsonSchema)]
struct Health {
    status: &'static str,
}

impl Answer for Health {
    const STATUS: StatusCode = StatusCode::OK;

    fn response(self) -> Response {
        let code = if self.status == "UP" { Self::STATUS } else { StatusCode::SERVICE_UNAVAILABLE };
        (code, [(CACHE_CONTROL, "no-store")], Json(self)).into_response()
    }

    fn schema(generator: &mut SchemaGenerator) -> Option<Schema> {
        Some(generator.subschema_for::<Self>())
    }
}

async fn show(services: Services, call: PublicCall) -> Result<Health, IamError> {
    let stuck = services.store.view(&call.context.request(), Freshness::Local, outbox::is_mail_stuck).await;
    Ok(Health { status: if stuck?.answer { "DOWN" } else { "UP" } })
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use woad_identity::Caller;
    use woad_identity::outbox::{Content, Mail};

    use super::*;
    use crate::testing::{By, World};

    #[tokio::test]
    async fn mails_that_do_not_get_out_are_noticed() {
        let world = World::new();
        let health = async || {
            let answer = world.send(By::Nobody, "GET", "/actuator/health/mail", &[], "").await;
            (answer.status, answer.text)
        };
        assert_eq!(health().await, (200, r#"{"status":"UP"}"#.to_owned()));
        let (to, subject, text) = ("ann@example.org".into(), "Hello".into(), "Hello".into());
        let mail = Content::Mail(Mail { to, subject, text, html: String::new() });
        world.decided(|tx| outbox::test(tx, &mail, [1; 10], &Caller::system()));
        assert_eq!(health().await.0, 200);
        world.pass(Duration::from_secs(300));
        assert_eq!(health().await, (503, r#"{"status":"DOWN"}"#.to_owned()));
    }
}
