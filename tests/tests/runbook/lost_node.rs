use anyhow::Result;

#[test]
fn lost_node_is_replaced_as_documented() -> Result<()> {
    super::run_section("## A lost node")
}
