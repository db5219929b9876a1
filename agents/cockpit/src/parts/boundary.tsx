import { Alert } from "@patternfly/react-core";
import { Component, type ReactNode } from "react";

/** Keeps the navigation alive when a page or a dialog cannot render an answer. */
export class Boundary extends Component<{ children: ReactNode }, { error?: string }> {
  override state: { error?: string } = {};

  static getDerivedStateFromError(error: unknown) {
    return { error: String(error) };
  }

  override render() {
    if (this.state.error === undefined) return this.props.children;
    return (
      <Alert isInline role="alert" variant="danger" component="p" title="This page failed">
        {this.state.error}. Check that cockpit-wardom and wardomd are of the same release, then reload.
      </Alert>
    );
  }
}
