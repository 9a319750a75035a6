package io.tidemark.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.broker.TestSoftware;
import io.tidemark.server.BrokerCluster;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;
import org.openqa.selenium.By;
import org.openqa.selenium.Keys;
import org.openqa.selenium.OutputType;
import org.openqa.selenium.WebDriverException;
import org.openqa.selenium.chrome.ChromeDriver;
import org.openqa.selenium.chrome.ChromeDriverService;
import org.openqa.selenium.chrome.ChromeOptions;
import org.openqa.selenium.interactions.Actions;
import org.openqa.selenium.logging.LogEntry;

/** A headless Chromium at one console. Skips the calling test if Chromium or its driver is missing. */
public final class Browser implements AutoCloseable {
    final ChromeDriver driver;
    private final String address;

    public Browser(String address) throws IOException, InterruptedException {
        this.address = address;
        File driverProgram = new File(TestSoftware.BROWSER_DRIVER.program("chromedriver"));
        ChromeOptions options = new ChromeOptions()
                .setBinary(TestSoftware.browser())
                .addArguments(
                        "--headless",
                        "--disable-gpu",
                        "--disable-dev-shm-usage",
                        "--disable-background-networking",
                        "--disable-component-update",
                        "--hide-scrollbars",
                        "--host-resolver-rules=MAP rebound.test 127.0.0.1, MAP * ~NOTFOUND, EXCLUDE 127.0.0.1");
        if (System.getProperty("user.name").equals("root")) {
            options.addArguments("--no-sandbox");
        }
        options.setAcceptInsecureCerts(true);
        driver = new ChromeDriver(
                new ChromeDriverService.Builder()
                        .usingDriverExecutable(driverProgram)
                        .build(),
                options);
        look(1280, "light");
    }

    void look(int width, String scheme) {
        driver.executeCdpCommand(
                "Emulation.setDeviceMetricsOverride",
                Map.of("width", width, "height", 900, "deviceScaleFactor", 1, "mobile", false));
        driver.executeCdpCommand(
                "Emulation.setEmulatedMedia",
                Map.of("features", List.of(Map.of("name", "prefers-color-scheme", "value", scheme))));
    }

    Browser in(String zone) {
        driver.executeCdpCommand("Emulation.setTimezoneOverride", Map.of("timezoneId", zone));
        return this;
    }

    /** Logs in a user whose password is its name. */
    Browser logIn(String user) {
        return open("overview").type("user", user).type("password", user + "\n").shows("Log out");
    }

    /** Clicks the button with that text, and returns the lines of the file that the browser saves. */
    List<String> download(String button, Path file) throws IOException {
        Files.deleteIfExists(file);
        driver.executeCdpCommand(
                "Browser.setDownloadBehavior",
                Map.of("behavior", "allow", "downloadPath", file.getParent().toString()));
        click(button).eventually(() -> assertThat(file).exists());
        return Files.readAllLines(file);
    }

    /** Returns the texts of all elements that match. */
    List<String> texts(String selector) {
        List<?> found = (List<?>) driver.executeScript(
                "return [...document.querySelectorAll(arguments[0])].map(one => one.textContent)", selector);
        return found.stream().map(String.class::cast).toList();
    }

    /** Returns the commands that the view shows, or its dialog if one is open. */
    List<String> commands() {
        return texts(texts("dialog").isEmpty() ? ".command code" : "dialog .command code");
    }

    Browser open(String view) {
        driver.get(address + "#/" + view);
        return this;
    }

    /** Waits until the page has loaded, and shows these texts. */
    Browser shows(String... texts) {
        return showsIn("body", texts);
    }

    Browser showsIn(String selector, String... texts) {
        return eventually(() -> {
            assertThat(text(selector)).contains(texts);
            assertThat(driver.findElements(By.cssSelector(".loading, [aria-busy=true]")))
                    .isEmpty();
        });
    }

    String text(String selector) {
        return (String) driver.executeScript("return document.querySelector(arguments[0])?.innerText ?? ''", selector);
    }

    /** Clicks the link or the button with that text; in the dialog if one is open. */
    Browser click(String text) {
        return click(By.xpath("//*[self::a or self::button][not(@disabled)][normalize-space()='" + text
                + "'][ancestor::dialog or not(//dialog)]"));
    }

    Browser click(By element) {
        return eventually(() -> driver.findElement(element).click());
    }

    /** Replaces the text of a field; in the dialog if one is open. */
    Browser type(String field, String text) {
        return eventually(
                () -> driver.findElement(By.xpath("//*[@name='" + field + "'][ancestor::dialog or not(//dialog)]"))
                        .sendKeys(Keys.chord(Keys.CONTROL, "a"), text));
    }

    Browser choose(String field, String value) {
        return click(By.cssSelector("[name=" + field + "] [value=" + value + "]"));
    }

    Browser press(CharSequence... keys) {
        new Actions(driver).sendKeys(keys).perform();
        return this;
    }

    Browser eventually(ThrowingRunnable step) {
        Awaitility.await()
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(20))
                .atMost(BrokerCluster.PATIENCE)
                .pollInSameThread()
                .untilAsserted(() -> {
                    try {
                        step.run();
                    } catch (WebDriverException e) {
                        throw new AssertionError(
                                e.getRawMessage() + " in: " + text("body").replace('\n', ' '));
                    }
                });
        return this;
    }

    void picture(String name) throws IOException {
        save(name, driver.getScreenshotAs(OutputType.BYTES));
    }

    private static void save(String name, byte[] picture) throws IOException {
        Files.write(Files.createDirectories(Path.of("target", "console")).resolve(name + ".png"), picture);
    }

    /** Takes the page down to its end, or the window if a dialog is open. */
    private byte[] wholePage() {
        Object area = driver.executeScript("""
                const dialog = document.querySelector('dialog');
                const height = dialog ? innerHeight : Math.min(3000, document.documentElement.scrollHeight);
                return {x: 0, y: dialog ? scrollY : 0, width: innerWidth, height, scale: 1}
                """);
        Map<String, Object> taken = driver.executeCdpCommand(
                "Page.captureScreenshot",
                Map.of("clip", area, "captureBeyondViewport", true, "optimizeForSpeed", true));
        return Base64.getDecoder().decode((String) taken.get("data"));
    }

    /**
     * Checks that nothing is cut off on a phone or a desktop, and leaves pictures of the whole page in both themes. A
     * long tour names one theme, and gets the quicker pictures of the window.
     */
    Browser fits(String name, String... schemes) throws IOException {
        for (String scheme : schemes.length > 0 ? List.of(schemes) : List.of("dark", "light")) {
            for (int width : List.of(390, 1280)) {
                look(width, scheme);
                save(
                        name + "-" + scheme + "-" + width,
                        schemes.length > 0 ? driver.getScreenshotAs(OutputType.BYTES) : wholePage());
                assertThat(
                                driver.executeScript(
                                        "return [...document.querySelectorAll('html, dialog, .card, .table')]"
                                                + ".filter(box => box.scrollWidth > box.clientWidth).map(box => box.innerText.slice(0, 60))"))
                        .as("cut off in %s at %d pixels", name, width)
                        .isEqualTo(List.of());
            }
        }
        return this;
    }

    /** Returns the errors of scripts and of the content security policy since the last call. */
    List<String> errors() {
        return driver.manage().logs().get("browser").getAll().stream()
                .map(LogEntry::getMessage)
                .filter(line -> !line.contains("Failed to load resource"))
                .toList();
    }

    @Override
    public void close() {
        driver.quit();
    }
}
