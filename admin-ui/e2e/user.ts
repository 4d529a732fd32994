/** The page object: user actions and locators for the tests. */

import { readFile } from "node:fs/promises";
import { AxeBuilder } from "@axe-core/playwright";
import { expect, type Locator, type Page } from "@playwright/test";

type Role = Parameters<Page["getByRole"]>[0];

const RULES = ["wcag2a", "wcag2aa", "wcag21a", "wcag21aa", "wcag22aa", "best-practice"];

export class User {
  constructor(
    readonly page: Page,
    readonly endpoint: string,
  ) {}

  async visit(route: string): Promise<void> {
    await this.page.goto(`${this.endpoint}/console/#/${route}`);
  }

  byRole(role: Role, name?: string | RegExp): Locator {
    return this.page.getByRole(role, { name, exact: true });
  }

  async press(name: string | RegExp, role: Role = "button"): Promise<void> {
    await this.byRole(role, name).click();
  }

  /** Presses a button of the dialog, which then closes. */
  async confirm(name: string): Promise<void> {
    await this.byRole("dialog").getByRole("button", { name, exact: true }).click();
    await expect(this.byRole("dialog")).toBeHidden();
  }

  async fill(label: string, text: string): Promise<void> {
    await this.page.getByLabel(label, { exact: true }).fill(text);
  }

  async choose(label: string, option: string): Promise<void> {
    await this.byRole("combobox", label).last().selectOption(option);
  }

  async expectText(text: string | RegExp): Promise<void> {
    // The summary of a test run has only this message, and not the locator.
    const message = `the page shows ${String(text)}`;
    await expect(this.page.getByText(text).filter({ visible: true }).first(), message).toBeVisible();
  }

  editor(label: string): Locator {
    return this.page.locator(".monaco-editor", { has: this.page.getByLabel(label, { exact: true }) });
  }

  async write(label: string, text: string): Promise<void> {
    await this.editor(label).click();
    await this.page.keyboard.press("Control+a");
    await this.editor(label)
      .getByLabel(label, { exact: true })
      .evaluate((field, pasted) => {
        const clipboardData = new DataTransfer();
        clipboardData.setData("text/plain", pasted);
        field.dispatchEvent(new ClipboardEvent("paste", { clipboardData, bubbles: true }));
      }, text);
  }

  async run(query: string, language: "AQL" | "SQL" = "AQL"): Promise<void> {
    await this.write(`${language} query`, query);
    await this.page.keyboard.press("Control+Enter");
  }

  async openSaved(title: string): Promise<void> {
    await this.byRole("region", "Library").getByRole("button", { name: title, exact: true }).click();
  }

  rows(table: string): Locator {
    return this.byRole("table", table).locator("tbody tr");
  }

  cells(table: string, row = 0): Locator {
    return this.rows(table).nth(row).locator("td");
  }

  async upload(name: string, buffer: Buffer): Promise<void> {
    const [chooser] = await Promise.all([this.page.waitForEvent("filechooser"), this.press("Choose a file")]);
    await chooser.setFiles({ name, buffer, mimeType: "application/octet-stream" });
  }

  async download(button: string): Promise<string> {
    const [file] = await Promise.all([this.page.waitForEvent("download"), this.press(button)]);
    return readFile(await file.path(), "utf8");
  }

  /** Presses a key until the target has the focus. */
  async reach(target: Locator, key = "Tab"): Promise<void> {
    for (let presses = 0; presses < 60; presses++) {
      if (await target.evaluate((element) => element === document.activeElement)) return;
      await this.page.keyboard.press(key);
    }
    throw new Error(`${key} does not lead to ${target.toString()}`);
  }

  async use(colorScheme: "light" | "dark"): Promise<void> {
    await this.page.emulateMedia({ colorScheme });
    await expect(this.page.locator("html")).toHaveAttribute(`data-${colorScheme}`);
  }

  /** The accessibility violations that axe finds in either theme. */
  async axeViolations(): Promise<string[]> {
    const found = [];
    for (const scheme of ["dark", "light"] as const) {
      await this.use(scheme);
      const { violations } = await new AxeBuilder({ page: this.page })
        .setLegacyMode()
        .options({ preload: false, resultTypes: ["violations"] })
        .withTags(RULES)
        .analyze();
      found.push(
        ...violations.map(
          ({ id, nodes: [node] }) => `${scheme}: ${id}: ${node?.html ?? ""} ${node?.failureSummary ?? ""}`,
        ),
      );
    }
    return found;
  }
}
