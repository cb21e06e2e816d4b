use anyhow::Result;

#[test]
fn expired_certificates_are_renewed_as_documented() -> Result<()> {
    super::run_section("## Expired certificates")
}
