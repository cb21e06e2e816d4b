//! Tests configuration files that other programs have read or written.

use anyhow::Result;

use crate::fixture::Fixture;

#[tokio::test]
async fn export_quotes_off_and_a_boolean_in_its_place_changes_nothing() -> Result<()> {
    let fixture = Fixture::new(1).await?;
    fixture.write_file("realm.yaml", "groups: {desk: {}}\nsettings: {registration: false}\n")?;
    for command in ["plan", "apply"] {
        let output = fixture.woadctl(&format!("config {command} --realm main --file realm.yaml")).await?;
        assert!(!output.succeeded && output.stderr.contains("registration"), "{output:?}");
    }
    assert!(fixture.get_json("/groups/name:desk").await.is_err());
    let export = fixture.woadctl_command("config export --realm main --output table")?.output()?;
    let yaml = String::from_utf8(export.stdout)?;
    assert!(yaml.contains("\n  registration: 'off'\n"), "{yaml}");
    fixture.cluster.finish().await
}
